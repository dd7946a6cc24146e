#!/usr/bin/env bash
# Runs the previous release and a new build through the same programs and faults, and fails where the new one does
# worse. The tests must be built. See docs/internals/laboratory.md#comparing-releases.
#
#   deploy/dev/compare-releases.sh [PREVIOUS [NEW]]
#
#   PREVIOUS    A program, or a Git revision to build. Default: $WXKEEPER_PREVIOUS, or the last tag before this commit.
#   NEW         A program. Default: $WXKEEPER_PROGRAM, or the debug build.
#
# WXKEEPER_CASES runs only the cases whose names begin with its value.
set -euo pipefail
root=$(realpath "$(dirname "$0")/../..")

# Version 1.0.0-rc.2, the last release without a tag.
untagged_release=ed0339c0

last_release() {
    git -C "$root" describe --tags --abbrev=0 --match 'v*' HEAD^ 2>/dev/null || echo "$untagged_release"
}

# Builds a revision with its own scripts, unless an earlier run has done so, and sets `previous` to its program.
build_revision() {
    local commit folder
    if ! commit=$(git -C "$root" rev-parse --quiet --verify --short=12 "$1^{commit}"); then
        echo "$1 is neither a program nor a revision; in a shallow clone, run: git fetch --unshallow --tags" >&2
        exit 64
    fi
    folder=$root/.build/releases/$commit
    previous=$folder/.build/debug/wxkeeper
    if [[ ! -x $previous ]]; then
        mkdir -p "$folder"
        git -C "$root" archive "$commit" | tar --extract --directory "$folder"
        # A newer compiler's warnings must not stop an old release from building.
        env --unset WXKEEPER_STRICT WXKEEPER_COMMIT="$commit" "$folder/deploy/dev/build.sh" --product wxkeeper
    fi
}

tests=$root/.build/debug/wxkeeperPackageTests.xctest
new=${2:-${WXKEEPER_PROGRAM:-$root/.build/debug/wxkeeper}}
for program in "$tests" "$new"; do
    if [[ ! -x $program ]]; then
        echo "there is no program at $program; run: deploy/dev/build.sh --build-tests" >&2
        exit 64
    fi
done

previous=${1:-${WXKEEPER_PREVIOUS:-$(last_release)}}
if [[ ! -f $previous ]]; then
    build_revision "$previous"
fi

WXKEEPER_PREVIOUS=$(realpath "$previous")
WXKEEPER_PROGRAM=$(realpath "$new")
WXKEEPER_SDKS=${WXKEEPER_SDKS:-$root/.build/sdks}
export WXKEEPER_PREVIOUS WXKEEPER_PROGRAM WXKEEPER_SDKS
if [[ ! -d $WXKEEPER_SDKS ]]; then
    "$root/deploy/dev/install-sdks.sh" "$WXKEEPER_SDKS"
fi

# Swift may block SIGTERM, hence SIGKILL.
timeout --foreground --signal=KILL 20m stdbuf --output=L \
    "$tests" --testing-library swift-testing --filter '^SDKTests\.ComparisonTests'
