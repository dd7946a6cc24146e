#!/usr/bin/env -S python3 -u
"""A sentinel that names a master, but does not know SENTINEL MASTER: imitated_sentinel.py PORT"""

import socketserver
import sys


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        while header := self.rfile.readline():
            lines = [self.rfile.readline().strip() for _ in range(2 * int(header[1:]))]
            if b"GET-MASTER-ADDR-BY-NAME" in lines:
                self.wfile.write(b"*2\r\n$9\r\n127.0.0.1\r\n$%d\r\n%s\r\n" % (len(port), port.encode()))
            elif b"SENTINEL" in lines:
                self.wfile.write(b"-ERR unknown subcommand\r\n")
            else:
                self.wfile.write(b"+OK\r\n")


port = sys.argv[1]
socketserver.ThreadingTCPServer.allow_reuse_address = True
server = socketserver.ThreadingTCPServer(("127.0.0.1", int(port)), Handler)
print("bound")
server.serve_forever()
