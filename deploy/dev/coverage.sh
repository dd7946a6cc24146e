#!/usr/bin/env bash
# Measures which code the tests run, including in the nodes and commands that they start. It needs a full build of its
# own, in .build/coverage. If a test fails, it still writes the report, and then exits with an error.
#
#   deploy/dev/coverage.sh [GROUP...]     Default: standard. See run-tests.sh for the groups.
set -euo pipefail
cd "$(dirname "$0")/../.."

folder=$PWD/.build/coverage
programs=$folder/debug

deploy/dev/install.sh python3
WXKEEPER_COVERAGE=1 deploy/dev/build.sh --build-tests --scratch-path "$folder"

# With %c, the counters are mapped to the file, so they survive SIGKILL. With %m, a program's processes share one file.
rm -rf "$folder/profiles" "$folder/html"
status=0
LLVM_PROFILE_FILE=$folder/profiles/%m%c.profraw WXKEEPER_BUILD=$folder deploy/dev/run-tests.sh "$@" || status=$?

# The system's LLVM tools may be too old to read the profiles, so use the ones that come with Swift.
resources=$(swift -print-target-info | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')
PATH=$resources/../../bin:$PATH

llvm-profdata merge "$folder"/profiles/*.profraw --output "$folder/merged.profdata"
inputs=(
    --instr-profile "$folder/merged.profdata"
    "$programs/wxkeeperPackageTests.xctest" --object "$programs/wxkeeper" --object "$programs/wxkeeper-lab"
    --sources Sources
)
llvm-cov show --format html --output-dir "$folder/html" "${inputs[@]}"
llvm-cov export --format lcov "${inputs[@]}" >"$folder/lcov.info"
swift demangle --simplified <"$folder/lcov.info" | deploy/dev/coverage-report.py | tee "$folder/report.txt"
exit "$status"
