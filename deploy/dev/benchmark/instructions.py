"""Counts the instructions of reads and gateway calls with callgrind. Unlike times, these vary by only a few percent."""

import re
import subprocess
from dataclasses import replace
from pathlib import Path

import speed
from report import Row, Table
from servers import Sandbox, make_app

ROWS = [
    ("read, keep-alive", speed.READ),
    ("read, new connection", speed.READ_AND_CLOSE),
    ("call, keep-alive", speed.CALL),
    ("call, new connection", replace(speed.CALL, header="Connection: close")),
]


def measure(programs, seconds, output):
    """Leaves each profile in `output`, for callgrind_annotate or KCachegrind."""
    output.mkdir(parents=True, exist_ok=True)
    rows = [Row(title, "k") for title, _ in ROWS]
    for name, program in programs.items():
        profile = output / f"callgrind.{name}"
        callgrind = ["valgrind", "--tool=callgrind", "--fair-sched=yes", f"--callgrind-out-file={profile}"]
        with Sandbox() as sandbox:
            node = sandbox.start_node(program, sandbox.start_wechat(), [make_app()], under=callgrind)
            for index, (_, load) in enumerate(ROWS):
                responses = profile_load(name, node, load, seconds)
                # callgrind numbers its dumps from 1.
                rows[index].figures[name] = total_instructions(Path(f"{profile}.{index + 1}")) / responses / 1000
    return Table("Instructions per request", rows)


def profile_load(name, node, load, seconds):
    """Warms the node up, dumps the profile of a second run, and returns the number of responses in that run."""
    speed.run_wrk(name, node, load, seconds)
    control(node, "--zero")
    responses = speed.run_wrk(name, node, load, seconds)["responses"]
    control(node, "--dump")
    return responses


def control(node, option):
    subprocess.run(["callgrind_control", option, str(node.process.pid)], check=True, capture_output=True)


def total_instructions(profile):
    return int(re.search(r"^totals: (\d+)", profile.read_text(), re.MULTILINE)[1])
