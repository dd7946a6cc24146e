#!/usr/bin/env bash
# Runs groups of tests that are already built.
#
#   deploy/scripts/run-tests.sh GROUP...
#
#   computing   The core, the simulated worlds, the configuration and the repository's own rules.
#   servers     All that no other group has: tests with sockets, a Redis or a single node.
#   sdks        Programs in other languages against a cluster. Needs WXKEEPER_SDKS, see install-sdks.sh.
#   cluster     Clusters of real processes, and the drills.
#   serial      Clusters that must not be starved: the demo has real timeouts, and callbacks expect no duplicate.
#   storm       One minute of every load under random faults.
#
# The groups take turns, because tests that only compute would starve those that wait for a server with a deadline.
set -euo pipefail
cd "$(dirname "$0")/../.."

computing='^(KeeperCore|KeeperConfiguration|ClusterSimulation|Tidy)Tests\.'
sdks='^SDKTests\.'
cluster='^ClusterTests\.'
serial='^ClusterTests\.(SubscriberTests|EventLossTests|CallbackFailoverTests|IsolationTests|LabTests/demo)'
storm='^ClusterTests\.StormTests'
export SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=16

# Output is flushed line by line, so that it shows where a group hangs. Swift may block SIGTERM, hence SIGKILL.
swift_test() {
    timeout --signal=KILL 30m stdbuf --output=L swift test --skip-build "$@"
}

for group in "$@"; do
    case $group in
    computing) swift_test --filter "$computing" ;;
    servers) swift_test --skip "$computing" --skip "$sdks" --skip "$cluster" ;;
    sdks) swift_test --filter "$sdks" ;;
    cluster) swift_test --filter "$cluster" --skip "$serial" --skip "$storm" ;;
    serial) swift_test --no-parallel --filter "$serial" ;;
    storm) swift_test --filter "$storm" ;;
    *)
        echo "unknown group $group: use computing, servers, sdks, cluster, serial or storm" >&2
        exit 64
        ;;
    esac
done
