#!/usr/bin/env bash
# Runs every test: lints sources, commits and deployment files, builds with warnings as errors, and runs all suites.
# Servers start on free ports and are gone afterwards. Valkey is tested too if `valkey-server` is on the PATH.
#
#   --long   Also the slow tests and those that measure time. They need a quiet machine.
set -euo pipefail
cd "$(dirname "$0")/.."
case "${1:-}" in
'') ;;
--long) export WXKEEPER_LONG=1 ;;
*) echo "usage: deploy/test.sh [--long]" >&2 && exit 64 ;;
esac
export WXKEEPER_STRICT=1 WXKEEPER_SDKS="$PWD/.build/sdks"

deploy/scripts/install.sh
deploy/scripts/lint-commits.sh
# These mostly wait for downloads, so they run beside the build.
{
    swift format lint --strict --recursive Package.swift Sources Tests deploy
    deploy/scripts/lint-deployment.sh
    deploy/scripts/install-sdks.sh "$WXKEEPER_SDKS"
} &
deploy/scripts/build.sh --build-tests
wait $!

# Line by line, so that the output of a group that hangs shows where; SIGKILL, because Swift may block SIGTERM.
run_tests() { timeout --signal=KILL 30m stdbuf -oL swift test --skip-build "$@"; }
# The groups take turns, because tests that only compute would starve those that wait for servers.
computing='^(KeeperCore|KeeperConfiguration|ClusterSimulation|Tidy)Tests\.'
export SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=16
run_tests --filter "$computing"
run_tests --skip "$computing" --skip '^(Cluster|SDK)Tests\.'
run_tests --filter '^SDKTests\.'
run_tests --filter '^ClusterTests\.'
