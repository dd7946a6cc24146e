#!/usr/bin/env bash
# Builds and runs the tests, including real failovers through HAProxy and a minute of random faults. It needs the demo's
# packages, python3 and twemproxy, and installs what is missing. Servers start on free ports and are gone afterwards.
#
#   deploy/test.sh [--all] [--long] [--release] [GROUP...]
#
#   --all       Also test nginx, the SDKs and the console, run the linters, and treat warnings as errors. This installs
#               nginx, Java, Go, Node, PHP, Prometheus and Chromium. It needs Debian, as Ubuntu's Chromium is a snap.
#   --long      Also run the slow tests, which take about an hour.
#   --release   Run the clusters with an optimized wxkeeper, which takes another build.
#   GROUP       Run only these groups; see deploy/dev/run-tests.sh.
set -euo pipefail
cd "$(dirname "$0")/.."

groups=()
default_groups=standard
packages=(python3)
is_release=false

for argument in "$@"; do
    case $argument in
    --all)
        export WXKEEPER_STRICT=1
        packages+=(nginx libnginx-mod-stream)
        default_groups=all
        ;;
    --long) export WXKEEPER_LONG=1 ;;
    --release) is_release=true ;;
    -*)
        echo "usage: deploy/test.sh [--all] [--long] [--release] [GROUP...]" >&2
        exit 64
        ;;
    *) groups+=("$argument") ;;
    esac
done

# One test needs twemproxy. Few other distributions have it, so there that test is skipped.
if command -v apt-get >/dev/null; then
    packages+=(nutcracker)
fi
deploy/dev/install.sh "${packages[@]}"

echo "==> Building. The first time, this takes 5 to 15 minutes on two cores."
if $is_release; then
    deploy/dev/quietly.sh deploy/dev/build-release.sh
    export WXKEEPER_PROGRAM=$PWD/.build/release/wxkeeper
fi
deploy/dev/quietly.sh deploy/dev/build.sh --build-tests

exec deploy/dev/run-tests.sh "${groups[@]:-$default_groups}"
