"""Measures how reads and an operator's commands on a single node grow with the number of apps."""

import itertools
import json
import secrets
import subprocess
from functools import partial
from pathlib import Path
from statistics import median

import meters
import speed
import writes
from report import Row, Table
from servers import TOKEN_PREFIX, Failure, Sandbox, make_app, make_appid

WECOM_APP_COUNTS = (300, 3000)
APP_COUNTS = (1000, 10_000)
CORPID = "ww0123456789abcdef"
WECOM_SECONDS = 2
REPEATS = 3


def measure(programs: dict[str, str]) -> Table:
    rows = []
    for count in WECOM_APP_COUNTS:
        figures = {name: wecom_read_microseconds(name, program, count) for name, program in programs.items()}
        rows.append(Row(f"`/cgi-bin/gettoken`, {count} apps in one corporation", "µs of CPU", figures))

    times = {(name, count): time_operations(programs[name], count) for name in programs for count in APP_COUNTS}
    for operation in times["wxkeeper", APP_COUNTS[0]]:
        for count in APP_COUNTS:
            figures = {name: times[name, count][operation] for name in programs}
            rows.append(Row(f"{operation}, {count} apps", "ms", figures))
    return Table("Many apps", rows)


def wecom_read_microseconds(name: str, program: str, app_count: int) -> float:
    apps = [make_app(f"app-{number}", kind="wecom", corpid=CORPID) for number in range(app_count)]
    key = secrets.token_hex(24)
    client = {"id": "wecom", "key": {"value": key}, "apps": [f"app-{app_count // 2}"], "can": ["read"]}
    load = speed.Load(f"/cgi-bin/gettoken?corpid={CORPID}&corpsecret={key}", TOKEN_PREFIX)

    with Sandbox() as sandbox:
        node = sandbox.start_node(program, sandbox.start_wechat(), apps, clients=[client], checks_tokens=False)
        return speed.run_wrk(name, node, load, WECOM_SECONDS)["cpu_microseconds"]


def time_operations(program: str, app_count: int) -> dict[str, float]:
    appids = map(make_appid, itertools.count())
    apps = [make_app(next(appids)) for _ in range(app_count)]
    times = {}

    with Sandbox() as sandbox:
        file = sandbox.configure_node(sandbox.start_wechat(), apps)
        node = sandbox.serve(program, file, app_count)

        status = partial(meters.request, node, "GET", "/status", apps[0]["appid"])
        times["`/status`"] = meters.median_milliseconds(status, REPEATS)
        times["a change"] = meters.median_milliseconds(lambda: writes.add_app(node, next(appids)), REPEATS)
        times["a reload"] = median(time_reload(program, file, next(appids)) for _ in range(REPEATS))

        node.process.terminate()
        node.process.wait()
        times["`check`"] = meters.median_milliseconds(partial(run_command, program, "check", file), REPEATS)
        times["a start"] = meters.milliseconds(partial(sandbox.serve, program, file, app_count + 2 * REPEATS))
    return times


def time_reload(program: str, file: Path, new_appid: str) -> float:
    configuration = json.loads(file.read_text())
    configuration["apps"].append(make_app(new_appid))
    file.write_text(json.dumps(configuration, indent=1))
    return meters.milliseconds(partial(run_command, program, "reload", file))


def run_command(program: str, command: str, file: Path) -> None:
    result = subprocess.run([program, command, "--config", file], capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise Failure(f"{program} {command}: {result.stdout[-2000:]}{result.stderr[-2000:]}")
