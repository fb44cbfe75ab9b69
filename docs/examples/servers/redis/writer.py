"""Writes ten new keys a second to Redis, and prints those that are acknowledged."""

import itertools
import socket
import time

for number in itertools.count(1):
    key = f"key-{number}"
    try:
        with socket.create_connection(("redis", 6379), timeout=2) as connection:
            connection.sendall(f"SET {key} value\r\n".encode())
            answer = connection.makefile().readline().strip()
    except OSError as error:
        answer = str(error)
    print(f"acknowledged {key}" if answer == "+OK" else f"failed {key}: {answer}")
    time.sleep(0.1)
