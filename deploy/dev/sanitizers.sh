#!/usr/bin/env bash
# Runs the in-process tests under a sanitizer. Each needs a full build: about ten minutes and several gigabytes.
#
#   deploy/dev/sanitizers.sh [thread|address|leaks]...     Default: all three.
set -euo pipefail
cd "$(dirname "$0")/../.."

export WXKEEPER_STRICT=1
export SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=4

# The modules whose tests run a node or an HTTP server in the process.
server_modules='KeeperNode|Alarms|HTTPServer|TokenAPI|Gateway|Callbacks|CallLog|Console'

# run_tests SANITIZER MODULES [PRELOADED_LIBRARY]. XCTest is disabled because it leaks.
run_tests() {
    local sanitizer=$1 modules=$2 preloaded_library=${3:-}
    local options=(--sanitize "$sanitizer" --scratch-path ".build/$sanitizer")

    deploy/dev/build.sh --build-tests -Xswiftc -gline-tables-only "${options[@]}"
    LD_PRELOAD=$preloaded_library timeout --signal=KILL 60m \
        swift test --build-system native --skip-build --disable-xctest "${options[@]}" \
        --filter "^($modules)Tests[./]"
}

find_races() {
    local library=$PWD/.build/mutex-for-tsan.so
    clang -O1 -Wall -Werror -shared -fPIC -o "$library" deploy/dev/mutex-for-tsan.c
    # The sanitizer cannot see reference counts. It reports a write in place after a reader has released its copy.
    local suppressions=$PWD/.build/false-races
    echo 'race:KeeperCore8SnapshotV5apply' >"$suppressions"
    TSAN_OPTIONS="halt_on_error=1 suppressions='$suppressions'" \
        run_tests thread "$server_modules|WeChatAPI" "$library"
}

find_bad_accesses() {
    ASAN_OPTIONS=detect_leaks=0 run_tests address "$server_modules|KeeperConfiguration"
}

# These tests reach libcrypto, hiredis and libcurl. Those of KeeperStore extend the suite StoreFixtures.StoreTests.
find_leaks() {
    # Foundation leaks a buffer when a test reads an empty file.
    local suppressions=$PWD/.build/known-leaks
    echo 'leak:readBytesFromFile' >"$suppressions"
    ASAN_OPTIONS=detect_leaks=1 LSAN_OPTIONS="suppressions='$suppressions'" \
        run_tests address 'Basics|Storage|RedisClient|StoreFixtures.Store|WeChatAPI'
}

if (($# == 0)); then
    set -- thread address leaks
fi

deploy/dev/install.sh
mkdir -p .build
for name in "$@"; do
    case $name in
    thread) find_races ;;
    address) find_bad_accesses ;;
    leaks) find_leaks ;;
    *)
        echo "unknown sanitizer $name: use thread, address or leaks" >&2
        exit 64
        ;;
    esac
done
