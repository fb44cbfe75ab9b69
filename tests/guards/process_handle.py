"""Handles of processes, which stay valid after a process has ended and its id is used again.

A Python that was built for an old C library lacks os.pidfd_open, so this file makes the system calls.
"""

import ctypes
import os
import signal

_LIBC = ctypes.CDLL(None, use_errno=True)
# x86-64 and arm64 have the same numbers.
_PIDFD_SEND_SIGNAL, _PIDFD_OPEN = 424, 434


def _call(*arguments):
    result = _LIBC.syscall(*map(ctypes.c_long, arguments))
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def handle_of(pid):
    """Returns a descriptor that becomes readable when the process ends."""
    return _call(_PIDFD_OPEN, pid, 0)


def kill(handle):
    _call(_PIDFD_SEND_SIGNAL, handle, signal.SIGKILL, 0, 0)
