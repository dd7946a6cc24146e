#!/usr/bin/env bash
# Runs the checks that CI leaves out. A step that fails does not stop the others.
#
#   deploy/dev/release-check.sh [--skip-build] [STEP...]     Default: every step.
#
#   STEP            MINUTES     on two cores; those marked * are CPU-bound, and the others mostly wait
#   build           15 *        The release build, the laboratory and the tests. Other steps run it if they need it.
#   modules         35 *        These four run the groups of run-tests.sh, with their long tests and the release build.
#   cluster         27
#   callbacks       22
#   sdks             8 *        Includes the alert rules, which must fire in a real Prometheus.
#   costs            3 *        Bounds on the time and memory that hostile input and floods take. Run it on its own.
#   worlds          30 *        10,000 simulated worlds of each kind.
#   drills          19          Every drill, behind HAProxy. A slow takeover fails it, so run it on its own.
#   drills-nginx     6          The same with nginx and TLS, without those that need health checks. Run it alone.
#   drills-tcp      11          The drills with degraded nodes, behind a TCP balancer that only checks /readyz.
#   storm            6          Five minutes of random faults, with a new seed each time.
#   storm-sentinel   6
#   storm-cluster    6          The same on Redis Cluster.
#   compare         16          Builds the previous release, and fails where this one does worse. Run it alone.
#   package          8          Builds the packages and tests them under systemd. Uses sudo unless you are root.
#   containers       2          Gives the container files to Compose and a Kubernetes control plane. Needs micromamba.
#   tsan            15 *        The sanitizers. They have their own builds, and the last two share one.
#   asan            15 *
#   leaks            1 *
#   fuzz             8 *        30 seconds for each parser. It comes last, because it recompiles the debug build.
#
# To run steps side by side, run `build` first, and then start each with --skip-build. The logs and the summary are in
# .build/release-check. The summary has every step's latest result and its commit, and names any test that was skipped.
# The tests' full output is in .build/test-logs.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit

all_steps=(
    build modules cluster callbacks sdks costs worlds drills drills-nginx drills-tcp storm storm-sentinel storm-cluster
    compare package containers tsan asan leaks fuzz
)
logs=.build/release-check
lab=.build/debug/wxkeeper-lab

# CI builds with this too, so its build can be reused.
export WXKEEPER_STRICT=1
export WXKEEPER_PROGRAM=$PWD/.build/release/wxkeeper

run_step() {
    case $1 in
    build) build ;;
    modules) WXKEEPER_LONG=1 deploy/dev/run-tests.sh computing stores modules ;;
    cluster | callbacks | sdks) WXKEEPER_LONG=1 deploy/dev/run-tests.sh "$1" ;;
    costs) deploy/dev/run-tests.sh costs ;;
    worlds) run_worlds ;;
    drills) run_drills --report "$logs/$1.html" ;;
    drills-nginx) run_drills --report "$logs/$1.html" --balancer nginx --tls ;;
    drills-tcp) run_drills --report "$logs/$1.html" --balancer tcp ;;
    storm) run_storm ;;
    storm-sentinel) run_storm --sentinel ;;
    storm-cluster) run_storm --redis-cluster ;;
    compare) deploy/dev/compare-releases.sh ;;
    package) deploy/dev/package.sh "$WXKEEPER_PROGRAM" && deploy/dev/package-test.sh ;;
    containers) deploy/dev/container-test.sh ;;
    tsan) deploy/dev/sanitizers.sh thread ;;
    asan) deploy/dev/sanitizers.sh address ;;
    leaks) deploy/dev/sanitizers.sh leaks ;;
    fuzz) deploy/dev/fuzz.sh 30 ;;
    esac
}

build() {
    deploy/dev/install.sh python3 wrk &&
        deploy/dev/install-sdks.sh .build/sdks &&
        deploy/dev/build-release.sh &&
        deploy/dev/build.sh --build-tests
}

run_worlds() {
    local kind status=0
    # The worlds only compute, so an optimised build saves more time than it takes.
    deploy/dev/build-release.sh wxkeeper-lab || return
    for kind in ordinary replicas harsh outage fetches renewals links; do
        .build/release/wxkeeper-lab worlds 10000 --kind "$kind" || status=1
    done
    return "$status"
}

run_drills() {
    timeout --foreground --signal=KILL 1h "$lab" drill all "$@"
}

run_storm() {
    timeout --foreground --signal=KILL 1h "$lab" drill storm --duration 5m --long-timeouts --logs "$logs" "$@"
}

needs_build() {
    [[ ! $1 =~ ^(build|containers|tsan|asan|leaks|fuzz)$ ]]
}

# Runs a step, unless it would test the programs of another commit.
run_step_if_built() {
    if needs_build "$1" && ! grep --quiet --no-messages "^ok $commit " "$logs/build.result"; then
        echo "the build step has not passed for commit $commit; run: deploy/dev/release-check.sh build"
        return 1
    fi
    run_step "$1"
}

# Runs a step, and saves its output in STEP.log and "RESULT COMMIT SECONDS" in STEP.result.
record_step() {
    local step=$1 start=$SECONDS result=ok
    echo "==> release check: $step"
    echo "unfinished $commit -" >"$logs/$step.result"
    run_step_if_built "$step" 2>&1 | tee "$logs/$step.log" || result=FAILED
    echo "$result $commit $((SECONDS - start))" >"$logs/$step.result"
    [[ $result == ok ]]
}

print_row() {
    printf '%-16s %-11s %-22s %7s\n' "$@"
}

print_summary() {
    local step fields passed
    echo
    print_row step result commit seconds
    for step in "${all_steps[@]}"; do
        if [[ ! -e $logs/$step.result ]]; then
            print_row "$step" 'not run' - -
            continue
        fi
        read -ra fields <"$logs/$step.result"
        print_row "$step" "${fields[@]}"
        sed --quiet --regexp-extended 's/^[^ ]+ +(Test .* skipped(\.$|: ))/    \1/p' "$logs/$step.log"
    done
    passed=$(cat "$logs"/*.result | grep --count "^ok $commit ")
    printf '\n%d of %d steps have passed on commit %s. The logs are in %s.\n' \
        "$passed" ${#all_steps[@]} "$commit" "$logs"
}

commit=$(git rev-parse --short=12 HEAD) || exit
if [[ -n $(git status --porcelain) ]]; then
    commit+=+$(git diff HEAD | sha256sum | cut --characters 1-8)
fi

should_build=true
if [[ ${1:-} == --skip-build ]]; then
    should_build=false
    shift
fi

steps=()
for step in "${@:-${all_steps[@]}}"; do
    if ! printf '%s\n' "${all_steps[@]}" | grep --line-regexp --fixed-strings -- "$step" >/dev/null; then
        echo "unknown step $step: use ${all_steps[*]}" >&2
        exit 64
    fi
    if [[ $step == build ]]; then
        should_build=false
    elif $should_build && needs_build "$step"; then
        should_build=false
        steps+=(build)
    fi
    steps+=("$step")
done

# Without this, Ctrl-C could count as the failure of one step, and start the next.
trap 'exit 130' INT

mkdir -p "$logs"
status=0
for step in "${steps[@]}"; do
    record_step "$step" || status=1
done
print_summary | tee "$logs/summary.txt"
exit "$status"
