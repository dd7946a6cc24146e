#!/usr/bin/python3 -B
"""Measures wxkeeper's CPU, instructions, latency, takeovers, idle cost, pushes, backlogs, writes, scale and memory.

It exits with 1 on a wrong response. See docs/internals/performance.md.
"""

import argparse
import os
import resource
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import chart
import idle
import instructions
import memory
import pushes
import report
import scale
import speed
import takeovers
import waiting
import writes
from servers import Failure

REPOSITORY = Path(__file__).resolve().parents[3]
PAGE = REPOSITORY / "docs/internals/performance.md"
OUTPUT = REPOSITORY / ".build/benchmark"
PARTS = ["cpu", "instructions", "latency", "takeovers", "idle", "pushes", "waiting", "writes", "scale", "memory"]


def main():
    options = read_options()
    prepare_process()

    programs = {"wxkeeper": options.program or build_program()}
    if options.baseline:
        programs["baseline"] = options.baseline
    if "takeovers" in options.only and not options.lab:
        options.lab = build_lab()

    print(report.describe_run(), flush=True)
    tables = {}
    for part in options.only:
        start = time.monotonic()
        tables[part] = measure(part, programs, options)
        print(f"\n{tables[part].markdown()}\n\n{part} took {time.monotonic() - start:.0f} s.", flush=True)

    if options.only == PARTS:
        save(tables)


def read_options():
    parser = argparse.ArgumentParser(description=__doc__)
    file = {"type": executable, "metavar": "FILE"}
    parser.add_argument("--program", **file, help="the wxkeeper to measure (default: a new release build)")
    parser.add_argument("--baseline", **file, help="another wxkeeper to measure in the same run")
    parser.add_argument("--lab", **file, help="the wxkeeper-lab that runs the drills (default: a new build)")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS, metavar="PART", help=", ".join(PARTS))
    parser.add_argument("--seconds", type=int, default=5, metavar="N", help="the length of each load (default: 5)")

    options = parser.parse_args()
    if options.seconds < 1:
        parser.error("--seconds must be at least 1")
    return options


def executable(name):
    path = shutil.which(os.path.abspath(name))
    if not path:
        raise argparse.ArgumentTypeError(f"{name} is not an executable file")
    return path


def prepare_process():
    # Debian installs nginx there.
    os.environ["PATH"] += ":/usr/sbin"
    # These variables override a node's configuration, and could point it at a real Redis or at WeChat.
    for name in list(os.environ):
        if name.startswith("WXKEEPER_"):
            del os.environ[name]

    _, max_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (max_files, max_files))
    # Treat SIGTERM like Ctrl-C, so that the servers are stopped.
    signal.signal(signal.SIGTERM, signal.default_int_handler)


def build_program():
    subprocess.run([REPOSITORY / "deploy/dev/build-release.sh"], check=True)
    return REPOSITORY / ".build/release/wxkeeper"


def build_lab():
    subprocess.run([REPOSITORY / "deploy/dev/build.sh", "--product", "wxkeeper-lab"], check=True)
    return REPOSITORY / ".build/debug/wxkeeper-lab"


def measure(part, programs, options):
    match part:
        case "cpu":
            return speed.measure_cpu(programs, options.seconds)
        case "instructions":
            return instructions.measure(programs, options.seconds, OUTPUT)
        case "latency":
            return speed.measure_latency(programs, options.seconds)
        case "takeovers":
            return takeovers.measure(programs, options.lab)
        case "idle":
            return idle.measure(programs)
        case "pushes":
            return pushes.measure(programs, options.seconds)
        case "waiting":
            return waiting.measure(programs)
        case "writes":
            return writes.measure(programs)
        case "scale":
            return scale.measure(programs)
        case "memory":
            return memory.measure(programs)


def save(tables):
    OUTPUT.mkdir(parents=True, exist_ok=True)
    (OUTPUT / "performance.md").write_text(report.replace_results(PAGE.read_text(), tables.values()))
    (OUTPUT / "performance.svg").write_text(chart.draw(tables["cpu"]))
    print("\nTo publish these results: cp .build/benchmark/performance.* docs/internals/")


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"The benchmark failed: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
