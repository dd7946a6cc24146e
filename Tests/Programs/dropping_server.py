#!/usr/bin/env -S python3 -u
"""An HTTP server that drops all packets after /drop-now or /drop-next: dropping_server.py PORT

It uses a socket filter, which needs no privileges.
"""

import ctypes
import http.server
import socket
import struct
import sys
import time

SO_ATTACH_FILTER, BPF_RET = 26, 6
reject_all = ctypes.create_string_buffer(struct.pack("HBBI", BPF_RET, 0, 0, 0))
drop_filter = struct.pack("HP", 1, ctypes.addressof(reject_all))


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        if self.path == "/slow":
            time.sleep(10)
        self.rfile.read(int(self.headers["Content-Length"]))
        if self.path.startswith("/drop"):
            for target in self.connection, server.socket:
                target.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, drop_filter)
        if self.path != "/drop-now":
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
        self.close_connection = False


server = http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
print("listening")
server.serve_forever()
