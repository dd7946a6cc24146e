#!/usr/bin/env bash
# Builds and starts a whole cluster on this machine: three nodes, Redis, HAProxy and a simulated WeChat.
# Ctrl-C ends everything. Arguments go to `wxkeeper-lab demo`.
set -euo pipefail
cd "$(dirname "$0")/.."

echo "Building the demo. The first time takes three to four minutes on two cores." >&2
# Fetching the Swift packages keeps only one core busy. If it fails, the build says why.
swift package resolve &>/dev/null &
trap 'jobs -pr | xargs -r kill' EXIT
deploy/scripts/install.sh
wait
deploy/scripts/build.sh --disable-index-store
exec .build/debug/wxkeeper-lab demo "$@"
