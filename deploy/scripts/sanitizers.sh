#!/usr/bin/env bash
# Runs the in-process tests under a sanitizer. Each needs a full build: about ten minutes and several gigabytes.
#
#   deploy/scripts/sanitizers.sh [thread|address|leaks]...     Default: all three.
set -euo pipefail
cd "$(dirname "$0")/../.."
deploy/scripts/install.sh
export WXKEEPER_STRICT=1 SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=4

# check SANITIZER MODULES [PRELOAD]. XCTest is disabled because it leaks.
check() {
    local options=(--sanitize "$1" --scratch-path ".build/$1")
    swift build --build-tests "${options[@]}"
    LD_PRELOAD=${3:-} timeout --signal=KILL 60m swift test --skip-build --disable-xctest "${options[@]}" \
        --filter "^($2)Tests\."
}

(($#)) || set -- thread address leaks
for sanitizer; do
    case $sanitizer in
    thread)
        mkdir -p .build
        clang -O1 -Wall -Werror -shared -fPIC -o .build/mutex.so deploy/scripts/mutex-for-tsan.c
        TSAN_OPTIONS=halt_on_error=1 check thread 'KeeperNode|KeeperServer|WeChatClient' "$PWD/.build/mutex.so"
        ;;
    address) ASAN_OPTIONS=detect_leaks=0 check address 'KeeperNode|KeeperServer|KeeperConfiguration' ;;
    # The modules that wrap libcrypto, hiredis and libcurl.
    leaks) ASAN_OPTIONS=detect_leaks=1 check address 'KeeperSupport|RedisStore|WeChatClient' ;;
    *) echo "unknown sanitizer $sanitizer: use thread, address or leaks" >&2 && exit 64 ;;
    esac
done
