#!/usr/bin/env bash
# Runs a build with its output in .build/build.log. It prints a line of progress now and then, and the errors.
#
#   deploy/dev/quietly.sh COMMAND...
set -euo pipefail
cd "$(dirname "$0")/../.."

log=.build/build.log
tested_swift=6.3

print_progress() {
    local line next=5
    while read -r line; do
        if ((SECONDS >= next)); then
            echo "    ${line:0:100}"
            next=$((SECONDS + 30))
        fi
    done
}

mkdir -p .build
if ! "$@" 2>&1 | tee "$log" | print_progress; then
    grep --text --max-count 10 --after-context 5 'error:' "$log" >&2 || tail "$log" >&2
    echo "The build failed; see $log" >&2
    if [[ $(swift --version 2>&1) != *"Swift version $tested_swift"[.\ ]* ]]; then
        echo "wxkeeper is tested only with Swift $tested_swift. To get it, run: swiftly install --use $tested_swift" >&2
        echo "Without swiftly, see the previous releases at https://www.swift.org/install/linux/" >&2
    fi
    exit 1
fi
