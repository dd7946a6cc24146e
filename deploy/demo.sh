#!/usr/bin/env bash
# Builds and starts a whole cluster on this machine: three nodes, Redis, HAProxy and a simulated WeChat.
# Ctrl-C stops everything. Arguments go to `wxkeeper-lab demo`.
set -euo pipefail
cd "$(dirname "$0")/.."

announce() {
    printf '==> [%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1" >&2
}

echo "The first build takes 5 to 15 minutes on two cores. Later starts take seconds." >&2

announce "Step 1 of 4: fetching the dependencies"
deploy/dev/install.sh
swift package resolve

# The flags are the same as in test.sh, so that neither script recompiles what the other has built.
announce "Step 2 of 4: building wxkeeper and its libraries, which takes most of the time"
deploy/dev/build.sh --product wxkeeper

announce "Step 3 of 4: building wxkeeper-lab"
deploy/dev/build.sh --product wxkeeper-lab

announce "Step 4 of 4: starting the cluster"
exec .build/debug/wxkeeper-lab demo "$@"
