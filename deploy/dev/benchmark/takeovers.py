"""Measures how long a cluster has no leader, with the lab's drills."""

import json
import os
import subprocess

from report import Row, Table
from servers import Failure

ROWS = [
    ("the leader is stopped", "stop-leader"),
    ("it is killed, and its lease released", "kill-leader"),
    ("its machine is lost", "lose-leader"),
]


def measure(programs, lab):
    rows = []
    for title, drill in ROWS:
        figures = {name: takeover_milliseconds(lab, drill, program) for name, program in programs.items()}
        rows.append(Row(title, "ms", figures))
    return Table("Takeover", rows)


def takeover_milliseconds(lab, drill, program):
    command = [lab, "drill", drill, "--json", "--no-takeover-limit"]
    environment = os.environ | {"WXKEEPER_PROGRAM": str(program)}
    result = subprocess.run(command, env=environment, capture_output=True, text=True)
    if result.returncode != 0:
        raise Failure(f"{program}, drill {drill}: {result.stdout}{result.stderr}")
    return json.loads(result.stdout)["takeover_seconds"] * 1000
