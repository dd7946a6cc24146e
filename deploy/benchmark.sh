#!/usr/bin/env bash
# What wxkeeper costs and how quick it is on this machine: the tables of docs/performance.md, in twenty minutes.
# Arguments are passed on to cluster-benchmark: `deploy/benchmark.sh reads --rounds 9` prints those tables alone.
set -euo pipefail
cd "$(dirname "$0")/.."

deploy/install.sh wrk nginx
# With Swift's libraries inside, as a server has it that knows no Swift: calls into them are cheaper then.
build=(swift build -c release --static-swift-stdlib)
for product in wxkeeper cluster-benchmark; do "${build[@]}" --product "$product"; done
benchmark="$("${build[@]}" --show-bin-path)/cluster-benchmark"
# Line by line, so that a run that is broken off has told what it found.
measure() { stdbuf -oL "$benchmark" "$@"; }
if [ $# -gt 0 ]; then
    measure "$@"
else
    measure reads
    measure loops
    measure propagation
fi
