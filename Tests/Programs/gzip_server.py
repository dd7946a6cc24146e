#!/usr/bin/env -S python3 -u
"""Responds with TEXT in a transfer coding that the client did not ask for: gzip_server.py PORT TEXT"""

import gzip
import http.server
import sys


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = gzip.compress(sys.argv[2].encode())
        head = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip, chunked\r\n\r\n"
        self.wfile.write(head + b"%x\r\n%b\r\n0\r\n\r\n" % (len(body), body))
        print("responded")


server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
print("listening")
server.serve_forever()
