#!/usr/bin/env -S python3 -u
"""Prints the first request on each of 30 connections, and "reused" if another follows: impostor.py PORT"""

import contextlib
import socket
import sys

server = socket.create_server(("127.0.0.1", int(sys.argv[1])))
for _ in range(30):
    connection = server.accept()[0]
    with contextlib.suppress(ConnectionError):
        print(connection.recv(4096))
        connection.send(b"HTTP/1.1 204 No Content\r\n\r\n")
        if connection.recv(4096):
            print("reused")
