#!/usr/bin/env -S python3 -u
"""An HTTP proxy that rejects every request: rejecting_proxy.py PORT STATUS"""

import http.server
import sys


class Proxy(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_error(int(sys.argv[2]))

    do_CONNECT = do_POST


server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Proxy)
print("bound")
server.serve_forever()
