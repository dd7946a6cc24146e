"""A load balancer that serves the console under a path prefix, over plain HTTP."""

import collections
import http.server
import itertools
import re

import requests


class Balancer(http.server.ThreadingHTTPServer):
    """Proxies /wx to the nodes in round-robin order, and rejects paths that start with `blocked`."""

    def __init__(self, nodes):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://console.test:{self.server_port}/wx/"
        self.nodes = itertools.cycle(nodes)
        self.blocked = "/nothing"
        self.module_requests = collections.Counter()

    def reaches_another_version(self, path):
        """Simulates a rolling upgrade, in which every other request for a module reaches a node that lacks it."""
        if not path.startswith("/console/"):
            return False
        self.module_requests[path] += 1
        return self.module_requests[path] % 2 == 1


class Handler(http.server.BaseHTTPRequestHandler):
    def forward(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path = self.path.removeprefix("/wx")
        if path == self.path or path.startswith(self.server.blocked):
            self.send_error(403)
            return
        if self.server.reaches_another_version(path):
            path = re.sub("^/console/[^/]+", "/console/0000000000000000", path)
        response = requests.request(self.command, next(self.server.nodes) + path, headers=dict(self.headers), data=body)
        self.send_response_only(response.status_code)
        for name, value in response.headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(response.content)

    do_GET = do_POST = do_PUT = do_DELETE = forward

    def log_message(self, *arguments):
        pass
