"""Counts the instructions of reads and gateway calls with callgrind. Unlike times, these vary by only a few percent."""

import re
import subprocess
import time
from dataclasses import replace
from pathlib import Path

import speed
from report import Row, Table
from servers import Sandbox, make_app

# With more callers, the node would still be opening its connections to WeChat.
CALL = replace(speed.CALL, connections=4)
ROWS = [
    ("read, keep-alive", speed.READ),
    ("read, new connection", speed.READ_AND_CLOSE),
    ("call, keep-alive", CALL),
    ("call, new connection", replace(CALL, header="Connection: close")),
]
WARM_UP_SECONDS = 10


def measure(programs, seconds, output):
    """Leaves each profile in `output`, for callgrind_annotate or KCachegrind."""
    output.mkdir(parents=True, exist_ok=True)
    rows = [Row(title, "k") for title, _ in ROWS]
    for name, program in programs.items():
        profile = output / f"callgrind.{name}"
        callgrind = ["valgrind", "--tool=callgrind", "--fair-sched=yes", f"--callgrind-out-file={profile}"]
        with Sandbox() as sandbox:
            node = sandbox.start_node(program, sandbox.start_wechat(), [make_app()], under=callgrind)
            counts = [profile_load(name, node, load, seconds) for _, load in ROWS]
            profile_rest(node, seconds)

        # callgrind numbers its dumps from 1.
        *totals, background = [total_instructions(Path(f"{profile}.{dump}")) for dump in range(1, len(ROWS) + 2)]
        for row, total, responses in zip(rows, totals, counts):
            row.figures[name] = (total - background) / responses / 1000
    return Table("Instructions per request", rows)


def profile_load(name, node, load, seconds):
    """Warms the node up, dumps the profile of a second run, and returns the number of responses in that run."""
    # Under callgrind, the first handshake takes seconds to read the system's CAs.
    speed.run_wrk(name, node, replace(load, connections=1), WARM_UP_SECONDS)
    speed.run_wrk(name, node, load, seconds)
    control(node, "--zero")
    responses = speed.run_wrk(name, node, load, seconds)["responses"]
    control(node, "--dump")
    return responses


def profile_rest(node, seconds):
    """Dumps the profile of the node's background work, which can be a third of all that it does under callgrind."""
    control(node, "--zero")
    time.sleep(seconds)
    control(node, "--dump")


def control(node, option):
    subprocess.run(["callgrind_control", option, str(node.process.pid)], check=True, capture_output=True)


def total_instructions(profile):
    return int(re.search(r"^totals: (\d+)", profile.read_text(), re.MULTILINE)[1])
