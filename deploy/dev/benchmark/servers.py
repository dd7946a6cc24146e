"""Starts nodes, Redis and nginx on free loopback ports."""

import contextlib
import http.client
import json
import secrets
import socket
import subprocess
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

APPID = "wx0123456789abcdef"
READER_KEY = secrets.token_hex(24)
CALLER_KEY = secrets.token_hex(24)
# Every token starts with this. With 32 more digits, it is as long as WeChat's.
TOKEN_PREFIX = secrets.token_hex(52)
CALL_RESPONSE = '{"errcode":0,"errmsg":"ok"}'
START_TIMEOUT_SECONDS = 120

NGINX = """
load_module /usr/lib/nginx/modules/ngx_http_echo_module.so;
daemon off;
master_process off;
pid %(port)s.pid;
events { worker_connections 4096; }
http {
    client_body_temp_path temp;
    proxy_temp_path temp;
    fastcgi_temp_path temp;
    uwsgi_temp_path temp;
    scgi_temp_path temp;
    access_log off;
    keepalive_requests 1000000000;
    default_type application/json;
    %(settings)s
    server {
        listen 127.0.0.1:%(port)s backlog=4096;
        %(locations)s
    }
}
"""

WECHAT_DELAYS = "split_clients $request_id $delay { 20% 0.05; 20% 0.073; 20% 0.101; 20% 0.127; * 0.15; }"
WECHAT_LOCATIONS = """
location = /cgi-bin/stable_token { return 200 '{"access_token":"%(prefix)s$request_id","expires_in":7200}'; }
location = /cgi-bin/message/template/send { echo_read_request_body; echo_sleep $delay; echo '%(response)s'; }
location / { return 200 '%(response)s'; }
""" % {"prefix": TOKEN_PREFIX, "response": CALL_RESPONSE}


class Failure(Exception):
    """A wrong response, or a server that did not start."""


@dataclass
class Server:
    process: subprocess.Popen
    port: int
    log: Path

    @property
    def url(self):
        return f"http://127.0.0.1:{self.port}"

    def get(self, target):
        """Returns the body of the response, whatever its status."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=10)) as connection:
            connection.request("GET", target)
            return connection.getresponse().read().decode()

    def is_listening(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def wait_until(self, condition):
        deadline = time.monotonic() + START_TIMEOUT_SECONDS
        while not condition():
            has_exited = self.process.poll() is not None
            if has_exited or time.monotonic() > deadline:
                raise Failure(f"{self.url} did not become ready. Its log ends with:\n{self.log.read_text()[-2000:]}")
            time.sleep(0.2)


class Sandbox(contextlib.ExitStack):
    """Owns servers and their files until its `with` block ends. A `cpu` argument pins a server to that processor."""

    def __init__(self):
        super().__init__()
        # /tmp may be in memory, where syncing a push would cost nothing.
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(dir="/var/tmp")))

    def start_node(self, program, wechat, apps, cluster=None, cpu=None, under=()):
        """Returns once the node has a token for each app. `under` is a command that runs it, such as valgrind."""
        port = free_port()
        configuration = {
            "node": {"id": f"node-{port}", "listen": f"127.0.0.1:{port}", "state": f"state-{port}"},
            "wechat": {"base-url": wechat.url},
            "apps": apps,
            "clients": [
                {"id": "reader", "key": {"value": READER_KEY}, "apps": "all", "can": ["read", "listen"]},
                {"id": "caller", "key": {"value": CALLER_KEY}, "apps": "all", "can": ["call"]},
            ],
        }
        if cluster:
            configuration["cluster"] = cluster
        file = self.folder / f"{port}.yaml"
        file.write_text(json.dumps(configuration, indent=1))

        node = self._start([*under, program, "serve", "--config", file], port, cpu)
        node.wait_until(lambda: f'"healthy":{len(apps)}' in node.get("/health"))
        return node

    def start_redis(self):
        """Returns the `cluster` settings for nodes that use this Redis."""
        port = free_port()
        self._start(["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""], port)
        return {"redis": f"redis://127.0.0.1:{port}", "secret": {"value": secrets.token_hex(32)}}

    def start_wechat(self, cpu=None):
        """nginx plays WeChat, because the lab's simulator would be the bottleneck."""
        return self.start_nginx(WECHAT_LOCATIONS, WECHAT_DELAYS, cpu)

    def start_nginx(self, locations, settings="", cpu=None):
        port = free_port()
        file = self.folder / f"{port}.conf"
        file.write_text(NGINX % {"port": port, "settings": settings, "locations": locations})
        return self._start(["nginx", "-p", self.folder, "-c", file, "-e", "stderr"], port, cpu)

    def _start(self, command, port, cpu=None):
        if cpu is not None:
            command = pinned(command, cpu)
        log = self.folder / f"{port}.log"
        with log.open("w") as output:
            process = self.enter_context(subprocess.Popen(command, cwd=self.folder, stdout=output, stderr=output))
        self.callback(process.kill)

        server = Server(process, port, log)
        server.wait_until(server.is_listening)
        return server


def make_app(appid=APPID, **settings):
    return {"appid": appid, "secret": {"value": secrets.token_hex(16)}, **settings}


def pinned(command, cpu):
    return ["taskset", "--cpu-list", str(cpu), *command]


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]
