#!/usr/bin/env bash
# Runs every test: lints sources, commits and deployment files, builds with warnings as errors, and runs all suites.
# Servers start on free ports and are gone afterwards. Valkey is tested too if `valkey-server` is on the PATH.
#
#   --long   Only the real cluster, with exact time limits and half an hour of chaos (WXKEEPER_LONG=5: five minutes).
#   --tls    The drills, five minutes of chaos and the SDKs, with TLS between callers, load balancers and nodes.
set -euo pipefail
cd "$(dirname "$0")/.."

deploy/install.sh
deploy/subjects.sh
swift format lint --strict --recursive Package.swift Sources Tests deploy
deploy/recipes.sh
export WXKEEPER_STRICT=1
read -ra flags <<<"${WXKEEPER_BUILD_FLAGS:-}"
unset WXKEEPER_BUILD_FLAGS
swift build --build-tests "${flags[@]}"
# A group that stands still is ended, and its last lines say where: hence line by line. SIGKILL, because a Swift process
# may block SIGTERM; the servers of a test end with it.
run_tests() { timeout --signal=KILL "${limit:-30m}" stdbuf -oL swift test --skip-build "$@"; }
if [[ "${1:-}" == --long ]]; then
    export WXKEEPER_LONG="${WXKEEPER_LONG:-30}"
    limit=3h run_tests --filter '^ClusterTests\.'
    exit
fi
export WXKEEPER_SDKS="$PWD/.build/sdks"
deploy/sdks.sh "$WXKEEPER_SDKS"
if [[ "${1:-}" == --tls ]]; then
    export WXKEEPER_TLS=1
    "$(swift build --show-bin-path)/wxkeeper" drill all --tls
    WXKEEPER_LONG=5 run_tests --filter '^ClusterTests\..*chaos_'
    run_tests --filter '^SDKTests\.'
    exit
fi
# The groups run in turn, because tests that only compute would starve those that wait for servers.
computing='^(KeeperCore|KeeperConfiguration|ClusterSimulation|ClusterObservation|ClusterDrill|Tidy|JSONReading|Corpus)Tests\.'
computing+='|^KeeperHTTPTests\.(KnownRequests|Repeat)Tests/|^KeeperNodeTests\.AlarmBookTests/'
run_tests --filter "$computing"
SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=16 run_tests --skip "$computing" --skip '^(Cluster|SDK)Tests\.'
run_tests --filter '^SDKTests\.'
run_tests --filter '^ClusterTests\.'
