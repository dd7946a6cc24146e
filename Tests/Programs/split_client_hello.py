#!/usr/bin/env -S python3 -u
"""Sends a ClientHello in two records, 50 ms apart, and prints the negotiated version: split_client_hello.py PORT"""

import socket
import ssl
import sys
import time

incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
tls = ssl.create_default_context(cafile="pem").wrap_bio(incoming, outgoing, server_hostname="127.0.0.1")
connection = socket.create_connection(("127.0.0.1", int(sys.argv[1])), timeout=20)


def is_finished():
    try:
        tls.do_handshake()
        return True
    except ssl.SSLWantReadError:
        return False


is_finished()
record = outgoing.read()
type_and_version, hello = record[:3], record[5:]
for part in (hello[:40], hello[40:]):
    connection.sendall(type_and_version + len(part).to_bytes(2, "big") + part)
    time.sleep(0.05)

while not is_finished():
    incoming.write(connection.recv(65536) or sys.exit("the server closed the connection"))
print(tls.version())
