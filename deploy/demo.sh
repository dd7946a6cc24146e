#!/usr/bin/env bash
# Builds and starts a whole cluster on this machine: three nodes, Redis, HAProxy and a simulated WeChat.
# Ctrl-C ends everything. Arguments go to `wxkeeper-lab demo`.
set -euo pipefail
cd "$(dirname "$0")/.."

deploy/install.sh
echo "Building the demo. The first build takes a few minutes." >&2
deploy/build.sh --disable-index-store
exec .build/debug/wxkeeper-lab demo "$@"
