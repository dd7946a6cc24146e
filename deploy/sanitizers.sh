#!/usr/bin/env bash
# The unit tests that need no servers under ThreadSanitizer and under AddressSanitizer, and those of the C doors
# (hiredis, libcurl) under AddressSanitizer with its search for leaks.
#
# Each sanitizer wants everything built anew, in a folder of its own: ten minutes and some gigabytes each.
#
#   deploy/sanitizers.sh [thread|address|leaks]...     without a word: all three
set -euo pipefail
cd "$(dirname "$0")/.."

export WXKEEPER_STRICT=1
deploy/install.sh
alone='^(KeeperCore|KeeperNode|KeeperConfiguration|WeChatAPI|Corpus)Tests\.'
doors='^(RedisStore|CurlClient)Tests\.'

# A sanitizer's runtime comes before all else in a process; the tests are a library that the toolchain's program loads.
# Some of them wait for something to happen in time, and everything is ten times slower: so only a few run at once.
# XCTest leaks a little by itself.
check() {
    local sanitizer="$1" filter="$2" preload="${3:-}"
    swift build --build-tests --sanitize "$sanitizer" --scratch-path ".build/$sanitizer"
    LD_PRELOAD="$preload" SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=4 timeout --signal=KILL 60m \
        swift test --skip-build --disable-xctest --sanitize "$sanitizer" --scratch-path ".build/$sanitizer" \
        --filter "$filter"
}

# Prints where the library is that tells ThreadSanitizer of Swift's locks.
make_locks_visible() {
    mkdir -p .build/thread
    clang -O1 -Wall -Werror -shared -fPIC -o .build/thread/mutex.so deploy/mutex-for-tsan.c
    echo "$PWD/.build/thread/mutex.so"
}

[[ $# -gt 0 ]] || set -- thread address leaks
for word in "$@"; do
    case "$word" in
        # Swift's own library is not instrumented, and its tasks hand over memory by means that the sanitizer knows.
        thread) TSAN_OPTIONS=halt_on_error=1 check thread "$alone" "$(make_locks_visible)" ;;
        address) ASAN_OPTIONS=detect_leaks=0 check address "$alone" ;;
        # What Swift's runtime keeps until the end is reachable, and no leak.
        leaks) ASAN_OPTIONS=detect_leaks=1 check address "$doors" ;;
        *) echo "$word is no sanitizer that is known here: thread, address, leaks" >&2; exit 64 ;;
    esac
done
