#!/usr/bin/env bash
# Runs every test: lints sources, commits and deployment files, builds with warnings as errors, and runs all suites.
# Servers start on free ports and are gone afterwards. Valkey is tested too if `valkey-server` is on the PATH.
#
#   --long   Also the slow tests and those that measure time. They need a quiet machine.
set -euo pipefail
cd "$(dirname "$0")/.."

case ${1:-} in
'') ;;
--long) export WXKEEPER_LONG=1 ;;
*)
    echo "usage: deploy/test.sh [--long]" >&2
    exit 64
    ;;
esac
export WXKEEPER_STRICT=1
export WXKEEPER_SDKS=$PWD/.build/sdks

lint_and_install_sdks() {
    swift format lint --strict --recursive Package.swift Sources Tests deploy
    deploy/scripts/lint-deployment.sh
    deploy/scripts/install-sdks.sh "$WXKEEPER_SDKS"
}

deploy/scripts/install.sh

# This mostly waits for downloads, so it runs beside the build.
lint_and_install_sdks &
background_job=$!
deploy/scripts/build.sh --build-tests
wait "$background_job"

deploy/scripts/run-tests.sh computing servers sdks cluster serial storm
