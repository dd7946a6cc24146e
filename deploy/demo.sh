#!/usr/bin/env bash
# Builds and starts a whole cluster on this machine: three nodes, Redis, HAProxy and a simulated WeChat.
# Ctrl-C stops everything. Arguments, such as --all-features, go to `wxkeeper-lab demo`.
set -euo pipefail
cd "$(dirname "$0")/.."

deploy/dev/install.sh

# The flags are the same as in test.sh, so that neither script recompiles what the other has built.
echo "==> Building. The first time, this takes 5 to 15 minutes on two cores."
deploy/dev/quietly.sh deploy/dev/build.sh --product wxkeeper
deploy/dev/quietly.sh deploy/dev/build.sh --product wxkeeper-lab

exec .build/debug/wxkeeper-lab demo "$@"
