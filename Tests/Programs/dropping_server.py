#!/usr/bin/env -S python3 -u
"""An HTTP server that drops all packets after /drop-now or /drop-next: dropping_server.py PORT

With IP_MINTTL at 255, the kernel drops incoming packets. Unlike a socket filter, that needs no privileges.
"""

import http.server
import socket
import sys
import time

IP_MINTTL = 21


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        if self.path == "/slow":
            time.sleep(10)
        self.rfile.read(int(self.headers["Content-Length"]))
        if self.path.startswith("/drop"):
            for target in self.connection, server.socket:
                target.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 255)
        if self.path != "/drop-now":
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
        self.close_connection = False


server = http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
print("listening")
server.serve_forever()
