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

import tls

APPID = "wx0123456789abcdef"
READER_KEY = secrets.token_hex(24)
CALLER_KEY = secrets.token_hex(24)
ADMIN_KEY = secrets.token_hex(24)
# Every token starts with this. With 32 more digits, it is as long as WeChat's.
TOKEN_PREFIX = secrets.token_hex(52)
CALL_RESPONSE = '{"errcode":0,"errmsg":"ok"}'
START_TIMEOUT_SECONDS = 300
NO_LOG = "access_log off;"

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
    keepalive_requests 1000000000;
    default_type application/json;
    %(settings)s
    server {
        listen 127.0.0.1:%(port)s %(protocol)s backlog=4096;
        %(locations)s
    }
}
"""

# Like WeChat's, an app's stable token stays the same, and its lifetime counts down. Otherwise a node would store a new
# token after every check. nginx cannot subtract, so it gets a table with the lifetime for each second.
WECHAT_SETTINGS = """
split_clients $request_id $delay { 20%% 0.041; 20%% 0.059; 20%% 0.08; 20%% 0.101; * 0.119; }
map_hash_max_size 65536;
map_hash_bucket_size 128;
map $request_body $app_digits { ~wx([0-9a-f]+) $1; }
map $msec $second { ~^([0-9]+) $1; }
map $second $lifetime { %s }
"""
WECHAT_LOCATIONS = """
location = /cgi-bin/stable_token {
    echo_read_request_body;
    echo '{"access_token":"%(prefix)s$app_digits$app_digits","expires_in":$lifetime}';
}
location = /cgi-bin/gettoken { return 200 '{"errcode":0,"access_token":"%(prefix)s$request_id","expires_in":7200}'; }
location = /cgi-bin/message/template/send { echo_read_request_body; echo_sleep $delay; echo '%(response)s'; }
location / { return 200 '%(response)s'; }
""" % {"prefix": TOKEN_PREFIX, "response": CALL_RESPONSE}


class Failure(Exception):
    """A wrong response, or a server that did not start."""


@dataclass(frozen=True)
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

    @property
    def log_tail(self):
        return f"Its log ends with:\n{self.log.read_text()[-2000:]}"

    def is_listening(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def keeps_connections_open(self):
        """A node with many apps notices only after a moment that it is ready. Until then, it has no keep-alive."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=10)) as connection:
            connection.request("GET", "/livez")
            return not connection.getresponse().will_close

    def wait_until(self, condition):
        deadline = time.monotonic() + START_TIMEOUT_SECONDS
        while not condition():
            has_exited = self.process.poll() is not None
            if has_exited or time.monotonic() > deadline:
                raise Failure(f"{self.url} did not become ready. {self.log_tail}")
            time.sleep(0.02)


class Sandbox(contextlib.ExitStack):
    """Owns servers and their files until its `with` block ends. A `cpu` argument pins a server to that processor."""

    def __init__(self):
        super().__init__()
        # /tmp may be in memory, where syncing a push would cost nothing.
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(dir="/var/tmp")))
        self.identity = tls.Identity(self.folder)

    def start_node(self, program, wechat, apps, cluster=None, cpu=None, under=(), **options):
        """Returns once the node has a token for each app. `under` is a command that runs it, such as valgrind."""
        node = self.serve(program, self.configure_node(wechat, apps, cluster, **options), len(apps), cpu, under)
        node.wait_until(node.keeps_connections_open)
        return node

    def configure_node(self, wechat, apps, cluster=None, clients=(), checks_tokens=True):
        """Returns the configuration file, which is named after the node's port."""
        port = free_port()
        configuration = {
            "node": {"id": f"node-{port}", "listen": f"127.0.0.1:{port}", "state": f"state-{port}"},
            "wechat": {"base-url": tls.url(wechat.port), "wecom-url": tls.url(wechat.port)},
            "apps": apps,
            "clients": [
                {"id": "reader", "key": {"value": READER_KEY}, "apps": "all", "can": ["read", "listen"]},
                {"id": "caller", "key": {"value": CALLER_KEY}, "apps": "all", "can": ["call"]},
                {"id": "admin", "key": {"value": ADMIN_KEY}, "apps": "all", "can": ["admin"]},
                *clients,
            ],
        }
        if cluster:
            configuration["cluster"] = cluster
        if not checks_tokens:
            configuration["wechat"]["watch"] = "0s"
        file = self.folder / f"{port}.yaml"
        file.write_text(json.dumps(configuration, indent=1))
        return file

    def serve(self, program, file, app_count, cpu=None, under=()):
        command = self.identity.trusted_by([*under, program, "serve", "--config", file])
        node = self._start(command, int(file.stem), cpu)
        node.wait_until(lambda: f'"healthy":{app_count}' in node.get("/health"))
        return node

    def start_redis(self):
        """Returns the `cluster` settings for nodes that use this Redis."""
        port = free_port()
        self._start(["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""], port)
        return {"redis": f"redis://127.0.0.1:{port}", "secret": {"value": secrets.token_hex(32)}}

    def start_wechat(self, cpu=None, settings=NO_LOG):
        """nginx plays WeChat, because the lab's simulator would be the bottleneck."""
        now = int(time.time())
        lifetimes = " ".join(f"{now + age} {7200 - age};" for age in range(7200))
        return self.start_nginx(WECHAT_LOCATIONS, WECHAT_SETTINGS % lifetimes + settings, cpu)

    def start_nginx(self, locations, settings=NO_LOG, cpu=None, port=None, has_tls=True):
        port = port or free_port()
        file = self.folder / f"{port}.conf"
        protocol = "ssl" if has_tls else ""
        settings += self.identity.nginx_settings()
        file.write_text(NGINX % {"port": port, "protocol": protocol, "settings": settings, "locations": locations})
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


def make_appid(number):
    return f"wx{number:016x}"


def pinned(command, cpu):
    return ["taskset", "--cpu-list", str(cpu), *command]


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]
