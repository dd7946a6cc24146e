#!/usr/bin/env -S python3 -u
"""A WeChat with TLS behind a bad link: lossy_wechat.py PORT CERTIFICATE KEY slow|very-slow|lost-syn|cut

slow        Every handshake takes 1.1 seconds.
very-slow   Every handshake takes 5.5 seconds.
lost-syn    Serves only connections whose first SYN it has dropped.
cut         Drops the first request's packets for five seconds, and prints whether it arrives after all.
"""

import contextlib
import select
import socket
import ssl
import sys
import threading
import time

IP_MINTTL = 21
SYN_SENT = 2
# A client's last handshake message is shorter than this.
MIN_REQUEST_BYTES = 150

port, certificate, key, mode = sys.argv[1:]
tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
tls.load_cert_chain(certificate, key)
# In TLS 1.3, a client sends its request without waiting for the server to confirm the handshake.
tls.minimum_version = ssl.TLSVersion.TLSv1_3
# Sending a ticket to a closed socket would reset the connection, perhaps before the request has arrived.
tls.num_tickets = 0


def respond(connection, delay):
    time.sleep(delay)
    with contextlib.suppress(OSError), tls.wrap_socket(connection, server_side=True) as connection:
        connection.recv(4096)
        body = b'{"access_token":"slow-token","expires_in":7200}'
        connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
        connection.recv(4096)


def clients():
    """Yields the port, the state and the length of the send queue of each client's socket; see proc_net(5)."""
    with open("/proc/net/tcp") as sockets:
        for line in sockets:
            _, local, remote, state, queues, *_ = line.split()
            if remote.endswith(f":{int(port):04X}"):
                yield int(local.split(":")[1], 16), int(state, 16), int(queues.split(":")[0], 16)


def unacknowledged_bytes(client_port):
    return sum(queued for client, _, queued in clients() if client == client_port)


def serve_after_lost_syn():
    retransmitting = set()
    while True:
        server.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 255)
        while not (waiting := {client for client, state, _ in clients() if state == SYN_SENT}):
            time.sleep(0.05)
        retransmitting |= waiting

        server.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 0)
        while select.select([server], [], [], 1.2)[0]:
            connection, (_, client) = server.accept()
            if client in retransmitting:
                threading.Thread(target=respond, args=[connection, 0]).start()
            else:
                connection.close()


def cut(connection):
    # Let the ClientHello in, and then have the kernel drop every packet for its TTL.
    select.select([connection], [], [])
    connection.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 255)
    connection.setblocking(False)
    connection = tls.wrap_socket(connection, server_side=True, do_handshake_on_connect=False)
    with contextlib.suppress(ssl.SSLWantReadError):
        connection.do_handshake()

    while unacknowledged_bytes(connection.getpeername()[1]) < MIN_REQUEST_BYTES:
        time.sleep(0.05)
    print("dropping the request")
    time.sleep(5)

    connection.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 0)
    connection.setblocking(True)
    try:
        request = connection.recv(4096)
    except ConnectionResetError:
        request = b""
    print("arrived late" if request else "never arrived")


server = socket.create_server(("127.0.0.1", int(port)))
print("listening")
if mode == "cut":
    cut(server.accept()[0])
elif mode == "lost-syn":
    serve_after_lost_syn()
else:
    delay = {"slow": 1.1, "very-slow": 5.5}[mode]
    while True:
        threading.Thread(target=respond, args=[server.accept()[0], delay]).start()
