"""Measures the CPU time and latency of reads and gateway calls with wrk, beside nginx."""

import json
import os
import subprocess
from dataclasses import dataclass, replace
from pathlib import Path
from statistics import mean, median

from report import Row, Table, quantity
from servers import APPID, CALL_RESPONSE, CALLER_KEY, READER_KEY, TOKEN_PREFIX, Failure, Sandbox, make_app, pinned

SERVER_CPU = min(os.sched_getaffinity(0))
LOAD_CPU = max(os.sched_getaffinity(0))
SCRIPT = Path(__file__).with_name("load.lua")

# nginx does the least that any server could do in our place.
REFERENCE_UPSTREAM = """
access_log off;
proxy_ssl_protocols TLSv1.3;
# Each turn ends with calls in flight, whose connections to WeChat would otherwise be lost.
proxy_ignore_client_abort on;
upstream wechat { server 127.0.0.1:%d; keepalive 256; keepalive_requests 1000000000; }
"""
REFERENCE_LOCATIONS = """
location = /token { return 200 '{"appid":"%(appid)s","access_token":"%(token)s","expires_in":7200}'; }
location = /cgi-bin/token { return 200 '{"access_token":"%(token)s","expires_in":7200}'; }
location / { proxy_pass https://wechat; proxy_http_version 1.1; proxy_set_header Connection ""; }
""" % {"appid": APPID, "token": TOKEN_PREFIX + "0" * 32}


@dataclass
class Load:
    """A request to send repeatedly. PASS in the target stands for a pass, and responses must contain `expected`."""

    target: str
    expected: str
    header: str = ""
    body: str = ""
    connections: int = 32
    server_cpu: int | None = SERVER_CPU


LOGIN = f"/cgi-bin/token?grant_type=client_credential&appid={APPID}&secret="
QUERY = "?access_token=PASS&openid=o0123456789abcdefghijklmnopq&lang=zh_CN"
MESSAGE = '{"touser":"o0123456789abcdefghijklmnopq","msgtype":"text","text":{"content":"Your order has shipped."}}'

READ = Load(f"/token?appid={APPID}", TOKEN_PREFIX, header=f"Authorization: Bearer {READER_KEY}")
READ_AND_CLOSE = Load(LOGIN + READER_KEY, TOKEN_PREFIX, header="Connection: close")
CALL = Load("/cgi-bin/message/custom/send" + QUERY, CALL_RESPONSE, body=MESSAGE)
SLOW_CALL = Load("/cgi-bin/message/template/send" + QUERY, CALL_RESPONSE, body=MESSAGE, connections=100)
SLOW_CALL_AND_CLOSE = replace(SLOW_CALL, header="Connection: close")

CPU_ROWS = [
    ("read, keep-alive", READ),
    ("read, new connection", READ_AND_CLOSE),
    ("read, keep-alive, all cores", replace(READ, server_cpu=None)),
    ("read, new connection, all cores", replace(READ_AND_CLOSE, server_cpu=None)),
    ("call, instant WeChat", CALL),
    ("call, keep-alive", SLOW_CALL),
    ("call, new connection", SLOW_CALL_AND_CLOSE),
    ("call, new connection, 4 callers", replace(SLOW_CALL_AND_CLOSE, connections=4)),
]
LATENCY_ROWS = [
    ("read, one at a time", replace(READ, connections=1)),
    ("read, 32 at a time", READ),
    ("gateway call, one at a time", replace(CALL, connections=1)),
]


def measure_cpu(programs, seconds):
    rows = []
    for title, load in CPU_ROWS:
        rounds = take_turns(programs, load, seconds)
        times = summarize(rounds, "cpu_microseconds", mean)
        ratios = {name: time / times["nginx"] for name, time in times.items()}
        notes = {name: quantity(time, "µs") for name, time in times.items()}
        rows.append(Row(title, "×", ratios, notes))
    return Table("CPU per request, × nginx", rows)


def measure_latency(programs, seconds):
    rows = []
    for title, load in LATENCY_ROWS:
        rounds = take_turns(programs, load, seconds)
        rows.append(Row(f"{title}, p50", "ms", summarize(rounds, "p50_milliseconds", median)))
        rows.append(Row(f"{title}, p99", "ms", summarize(rounds, "p99_milliseconds", median)))
    return Table("Latency", rows)


def take_turns(programs, load, seconds):
    """Returns each server's results. A machine's speed drifts, so the servers take turns of one second."""
    with Sandbox() as sandbox:
        wechat = sandbox.start_wechat(LOAD_CPU)
        servers = {}
        for name, program in programs.items():
            servers[name] = sandbox.start_node(program, wechat, [make_app()], cpu=load.server_cpu)
        upstream = REFERENCE_UPSTREAM % wechat.port
        servers["nginx"] = sandbox.start_nginx(REFERENCE_LOCATIONS, upstream, load.server_cpu, has_tls=False)

        # The first turn opens the connections to WeChat.
        for name, server in servers.items():
            run_wrk(name, server, load)

        rounds = {name: [] for name in servers}
        for _ in range(seconds):
            for name, server in servers.items():
                rounds[name].append(run_wrk(name, server, load))
        return rounds


def summarize(rounds, field, average):
    return {name: average(result[field] for result in results) for name, results in rounds.items()}


def run_wrk(name, server, load, seconds=1):
    """Sends the load, and returns what load.lua has measured."""
    target = load.target
    if "PASS" in target:
        target = target.replace("PASS", fetch_pass(name, server))
    variables = {
        "TARGET": target,
        "HEADER": load.header,
        "BODY": load.body,
        "EXPECTED": load.expected,
        "SERVER_PID": str(server.process.pid),
    }
    options = ["--threads=1", "--timeout=30", f"--duration={seconds}", f"--connections={load.connections}"]
    command = ["wrk", *options, "-s", SCRIPT, server.url]
    wrk = subprocess.run(pinned(command, LOAD_CPU), env=os.environ | variables, capture_output=True, text=True)
    if wrk.returncode != 0:
        path = load.target.partition("?")[0]
        raise Failure(f"{name}, {path}: {wrk.stderr.strip()}")
    return json.loads(wrk.stdout.splitlines()[-1])


def fetch_pass(name, server):
    response = server.get(LOGIN + CALLER_KEY)
    if '"access_token"' not in response:
        raise Failure(f"{name}, /cgi-bin/token: wrong response: {response}")
    return json.loads(response)["access_token"]
