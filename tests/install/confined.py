"""Runs a program in another root directory, without privileges, and with an old kernel's system calls.

    python3 tests/install/confined.py ROOT KERNEL [SHARED_DIRECTORY...] -- PROGRAM [ARGUMENT...]

The program starts in /work. The mounts of the shared directories end with it.
"""

import ctypes
import errno
import os
import struct
import sys

# The highest number of a system call on x86-64, from the kernel's syscall_64.tbl.
LAST_CALL = {"3.10": 313, "4.8": 328}
NOBODY = 65534
CLONE_NEWNS, CLONE_NEWUSER = 0x20000, 0x10000000
MS_BIND, MS_REC, MS_PRIVATE = 0x1000, 0x4000, 0x40000
PR_SET_SECCOMP, PR_SET_NO_NEW_PRIVS, SECCOMP_MODE_FILTER = 22, 38, 2
LIBC = ctypes.CDLL(None, use_errno=True)


def call(name, *arguments):
    if getattr(LIBC, name)(*arguments) != 0:
        sys.exit(f"confined.py: {name}: {os.strerror(ctypes.get_errno())}")


def refuse_calls_after(last):
    load_number, jump_if_greater, give = 0x20, 0x25, 0x06
    code = [
        (load_number, 0, 0, 0),
        (jump_if_greater, 0, 1, last),
        (give, 0, 0, 0x50000 | errno.ENOSYS),
        (give, 0, 0, 0x7FFF0000),
    ]
    instructions = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *each) for each in code))
    call("prctl", PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
    call(
        "prctl",
        PR_SET_SECCOMP,
        SECCOMP_MODE_FILTER,
        struct.pack("HP", len(code), ctypes.addressof(instructions)),
    )


def main(root, kernel, *words):
    shared, command = words[: words.index("--")], words[words.index("--") + 1 :]
    privileged = os.geteuid() == 0
    call("unshare", CLONE_NEWNS | (0 if privileged else CLONE_NEWUSER))
    call("mount", None, b"/", None, MS_REC | MS_PRIVATE, None)
    for directory in shared:
        call("mount", directory.encode(), (root + directory).encode(), None, MS_BIND | MS_REC, None)
    os.chroot(root)
    os.chdir("/work")
    if privileged:
        os.setgroups([])
        os.setgid(NOBODY)
        os.setuid(NOBODY)
    if os.uname().machine == "x86_64":
        refuse_calls_after(LAST_CALL[kernel])
    os.execv(command[0], command)


if __name__ == "__main__":
    main(*sys.argv[1:])
