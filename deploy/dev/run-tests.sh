#!/usr/bin/env bash
# Runs groups of tests that are already built. It prints progress, failures and a summary, and keeps the rest in
# .build/test-logs. A group that fails does not stop the others.
#
#   deploy/dev/run-tests.sh GROUP...
#
#   computing    The core, the simulated worlds and the repository's own rules.
#   stores       The stores, against every kind of Redis.
#   storm        One minute of every load under random faults, and then a drill with a degraded node.
#   modules      Everything that is in no other group: tests with sockets, a Redis or a single node.
#   cluster      Clusters of real processes: the acceptance suite, some of the drills, and more.
#   callbacks    Clusters that deliver callbacks, and the demo.
#   sdks         Programs in other languages, a browser and Prometheus against a cluster. Installs them first.
#   lint         The linters for Swift, the scripts and the deployment files. Installs them first.
#   costs        Bounds on time, CPU and memory, also under hostile input. Needs a release build and a quiet machine.
#
#   standard     The first six.
#   all          All but costs.
#
# stores and storm mostly wait, so they run together. The others would starve each other, and run one at a time.
# WXKEEPER_TEST_WIDTH sets how many tests of a group run at once. The default depends on the cores, and is 5 for two.
# WXKEEPER_BUILD names the build folder, if it is not .build.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit

# The matrix in .github/workflows/test.yml has a job for each of these.
concurrent_groups=(stores storm)
standard_groups=(computing "${concurrent_groups[@]}" modules cluster callbacks)
all_groups=("${standard_groups[@]}" sdks lint)

# These match test ids, which look like Module.Suite/`name`().
simulations='AlarmsTests\.NotifierTests|CallbacksTests\.DeliverySchedulerTests|KeeperRegistryTests\.RandomHistoryTests'
# The simulations hold every thread for minutes, so the rules that wait for a script run among the modules.
rules='TidyTests\.(?!SecretStepTests|InstallScriptTests)'
computing="^((KeeperCore|ClusterSimulation)Tests\.|$rules|$simulations)"
stores='^StoreFixtures\.StoreTests'
cluster='^ClusterTests\.'
callbacks='^ClusterTests\.(Subscriber|AcceptedPush|Payment|EventLoss|CallbackFailover|Isolation|Demo)Tests'
storm='^ClusterTests\.StormTests'
sdks='^SDKTests\.'
# compare-releases.sh runs this one.
comparison='^SDKTests\.ComparisonTests'
costs='(Scale|Speed|Cost)Tests/'

build=${WXKEEPER_BUILD:-.build}
logs=$build/test-logs

# A test may run a whole cluster. With many more of them per core, nodes are so starved that they time out on Redis.
cores=$(nproc)
default_width=$((cores < 8 ? 2 * cores + 1 : 16))
export SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=${WXKEEPER_TEST_WIDTH:-$default_width}

run_group() {
    case $1 in
    computing) run_tests --filter "$computing" ;;
    stores) run_tests --filter "$stores" --skip "$costs" ;;
    modules) run_tests --skip "$computing" --skip "$stores" --skip "$cluster" --skip "$sdks" --skip "$costs" ;;
    cluster) run_tests --filter "$cluster" --skip "$callbacks" --skip "$storm" --skip "$costs" ;;
    callbacks) run_tests --filter "$callbacks" --skip "$costs" ;;
    storm) run_tests --filter "$storm" ;;
    sdks)
        export WXKEEPER_SDKS=${WXKEEPER_SDKS:-$PWD/.build/sdks}
        deploy/dev/install-sdks.sh "$WXKEEPER_SDKS" && run_tests --filter "$sdks" --skip "$comparison"
        ;;
    lint)
        swift format lint --strict --recursive Package.swift Sources Tests deploy &&
            deploy/dev/lint-scripts.sh &&
            deploy/dev/lint-deployment.sh
        ;;
    costs) deploy/dev/install.sh wrk && WXKEEPER_COSTS=1 run_tests --no-parallel --filter "$costs" ;;
    esac
}

# Runs the program that `swift test` would run, which fails if no test matches. Its output is flushed line by line, so
# that the log shows where a group hangs. Swift may block SIGTERM, hence SIGKILL.
run_tests() {
    local limit=30m
    if [[ -v WXKEEPER_LONG ]]; then
        limit=2h
    fi
    timeout --foreground --signal=KILL "$limit" stdbuf --output=L \
        "$build/debug/wxkeeperPackageTests.xctest" --testing-library swift-testing "$@"
}

# Runs a group, and leaves its log, its result and its duration in $logs.
record_group() {
    local start=$SECONDS result=ok
    echo "==> $1"
    run_group "$1" 2>&1 | tee "$logs/$1.log" | print_progress "$1" || result=FAILED
    echo "$result $((SECONDS - start))" >"$logs/$1.result"
}

# Reads a group's output. Prints each failure with its details, and the number of passed tests now and then.
print_progress() {
    local line is_in_failure=false next=$((SECONDS + 30))
    while IFS= read -r line; do
        case $line in
        *' recorded an issue'*) is_in_failure=true ;;
        *' Test '* | *' Suite '*) is_in_failure=false ;;
        esac

        if $is_in_failure; then
            echo "$line"
        elif ((SECONDS >= next)); then
            echo "    $1: $(tests_that passed "$1" | wc --lines) passed so far"
            next=$((SECONDS + 30))
        fi
    done
}

is_concurrent() {
    [[ " ${concurrent_groups[*]} " == *" $1 "* ]]
}

# tests_that OUTCOME GROUP: prints the log's line for each test that passed, failed or was skipped.
tests_that() {
    grep --text --extended-regexp "^[^ ]+ +Test .* $1( after [0-9.]+ seconds|\.$|: )" "$logs/$2.log" |
        grep --text --invert-match --extended-regexp 'Test run with|recorded an issue'
}

print_row() {
    printf '%-12s %-8s %7s %7s %8s %8s\n' "$@"
}

# Fails if any group has failed.
print_summary() {
    local group outcome counts result seconds failed_groups=()
    echo
    print_row group result passed failed skipped seconds
    for group in "${groups[@]}"; do
        counts=()
        for outcome in passed failed skipped; do
            counts+=("$(tests_that "$outcome" "$group" | wc --lines)")
        done
        read -r result seconds <"$logs/$group.result" || result=FAILED
        print_row "$group" "$result" "${counts[@]}" "${seconds:-}"
        if [[ $result != ok ]]; then
            failed_groups+=("$group")
        fi
    done

    for group in "${groups[@]}"; do
        tests_that skipped "$group"
    done

    for group in "${failed_groups[@]}"; do
        printf '\n%s failed; see %s\n' "$group" "$logs/$group.log"
        # A crash, a timeout or a linter leaves no failed test.
        tests_that failed "$group" || tail --lines 40 "$logs/$group.log"
    done
    printf '\n%d of %d groups passed in %d seconds. The logs are in %s.\n' \
        $((${#groups[@]} - ${#failed_groups[@]})) ${#groups[@]} "$SECONDS" "$logs"
    ((${#failed_groups[@]} == 0))
}

groups=()
for name in "${@:-standard}"; do
    if [[ $name == standard ]]; then
        groups+=("${standard_groups[@]}")
    elif [[ $name == all ]]; then
        groups+=("${all_groups[@]}")
    elif printf '%s\n' "${all_groups[@]}" costs | grep --line-regexp --fixed-strings -- "$name" >/dev/null; then
        groups+=("$name")
    else
        echo "unknown group $name: use ${all_groups[*]} costs standard or all" >&2
        exit 64
    fi
done

# Without this, Ctrl-C could count as the failure of one group, and start the next.
trap 'exit 130' INT

mkdir -p "$logs"
for group in "${groups[@]}"; do
    rm -f "$logs/$group.result"
    if is_concurrent "$group"; then
        record_group "$group" &
    else
        wait
        record_group "$group"
    fi
done
wait

print_summary
