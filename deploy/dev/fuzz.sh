#!/usr/bin/env bash
# Fuzzes the parsers of outside input with libFuzzer, which comes with the Swift toolchain. The targets are in FuzzTests.
#
#   deploy/dev/fuzz.sh [SECONDS [TARGET...]]     Default: every target, for 60 seconds each.
#
# The corpus stays in .build/fuzz for the next run, and so does any input that crashes or takes over a second.
# To replay one:
#
#   FUZZ_TARGET=TARGET .build/debug/fuzzer FILE
set -euo pipefail
cd "$(dirname "$0")/../.."

seconds=${1:-60}
targets=("${@:2}")
fuzzer=.build/debug/fuzzer

deploy/dev/install.sh
WXKEEPER_FUZZ=1 deploy/dev/build.sh --product fuzzer
if ((${#targets[@]} == 0)); then
    names=$("$fuzzer")
    mapfile -t targets <<<"$names"
fi

status=0
for target in "${targets[@]}"; do
    folder=.build/fuzz/$target
    mkdir -p "$folder/corpus"
    options=(-max_total_time="$seconds" -timeout=10 -artifact_prefix="$folder/")
    # Work that grows faster than the input shows only on long inputs, so try those from the start.
    options+=(-max_len=16384 -len_control=0 -report_slow_units=1)

    # Swift's crash handler would keep libFuzzer from saving the input.
    if SWIFT_BACKTRACE=enable=no FUZZ_TARGET=$target FUZZ_CORPUS=$folder/corpus \
        "$fuzzer" "${options[@]}" "$folder/corpus" >"$folder/log" 2>&1; then
        echo "$target: $(tail --lines 1 "$folder/log")"
        sed --quiet 's/.*written to \(.*slow-unit.*\)/    slow input: \1/p' "$folder/log"
    else
        echo "$target: FAILED; see $folder/log"
        status=1
    fi
done
exit "$status"
