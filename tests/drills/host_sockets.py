"""The library that confines a JVM of a real run to the address of its host."""

import errno
import ipaddress
import os
import socket
import sys

from command_test import main

HOST = "127.200.8.1"
PEER = "127.200.8.2"
VARIABLES = {"LD_PRELOAD": os.path.abspath(os.environ["HOST_SOCKETS"]),
             "DRYDOCK_HOST": str(int(ipaddress.ip_address(HOST))), "DRYDOCK_HOST_MASK": str(0xFFFFF800)}


def confined(session, program):
    """Returns the output lines of a Python program that has the library."""
    done = session.command(sys.executable, "-c", "import socket\n" + program, env={**os.environ, **VARIABLES})
    return (done.stdout + done.stderr).splitlines()


def listening(session):
    lines = confined(session, "s = socket.create_server(('', 0)); print(*s.getsockname())")
    address, port = lines[-1].split()
    session.check("a server that asks for every address gets only its host's", address == HOST, str(lines))
    session.check("its port is reported", lines[0] == f"INFO drydock: listening on port {port}", str(lines))


def connecting(session):
    with socket.create_server((PEER, 0)) as peer:
        program = f"print(socket.create_connection({peer.getsockname()}).getsockname()[0])"
        lines = confined(session, program)
        session.check("a connection comes from the host's address", lines == [HOST], str(lines))
    with socket.create_server(("127.0.0.1", 0)) as outside:
        lines = confined(session, f"print(socket.socket().connect_ex({outside.getsockname()}))")
        session.check("a server outside the run cannot be reached", lines == [str(errno.ENETUNREACH)],
                      str(lines))


def names(session):
    program = "print(*(socket.gethostbyname(name) for name in ('localhost', socket.gethostname())))"
    lines = confined(session, program)
    session.check("the host's names have its address", lines == [f"{HOST} {HOST}"], str(lines))
    lines = confined(session, "socket.getaddrinfo('other.invalid', 1)")
    session.check("no other name is known", f"[Errno {socket.EAI_NONAME}]" in lines[-1], str(lines))


if __name__ == "__main__":
    sys.exit(main(listening, connecting, names))
