"""A server that stores keys in a file, and its clients. The first argument selects one of them."""

import itertools
import os
import socket
import sys
import time

PORT = 7000


def serve(path, syncs):
    with open(path, "a+") as keys, socket.create_server(("0.0.0.0", PORT)) as listener:
        os.fsync(os.open(os.path.dirname(path), os.O_RDONLY))
        while True:
            connection, _ = listener.accept()
            connection.settimeout(1)
            with connection:
                try:
                    key = connection.recv(100).decode()
                except OSError:
                    continue
                if key == "list":
                    keys.seek(0)
                    connection.sendall(keys.read().encode())
                elif key:
                    print(key, file=keys, flush=True)
                    if syncs == "sync":
                        os.fsync(keys.fileno())
                    connection.send(b"ok")


def ask(host, request):
    with socket.create_connection((host, PORT), timeout=1) as connection:
        connection.sendall(request.encode())
        return connection.makefile().read()


def write(host):
    for number in itertools.count():
        try:
            if ask(host, f"key-{number}") == "ok":
                print(f"acknowledged key-{number}")
        except OSError as error:
            print(error)
        time.sleep(0.25)


def read(host):
    print(ask(host, "list"))


if __name__ == "__main__":
    {"serve": serve, "write": write, "read": read}[sys.argv[1]](*sys.argv[2:])
