#!/usr/bin/env bash
# Builds and runs the tests that need no cluster and no SDKs. Installs nothing and needs no root: if a program or a
# library is missing, it names the package and exits with 69.
set -euo pipefail
cd "$(dirname "$0")/../.."
PATH=$PATH:/usr/sbin
missing_packages=()

# need_program PROGRAM PACKAGE
need_program() {
    if ! command -v "$1" >/dev/null; then
        missing_packages+=("$2")
    fi
}

# need_header HEADER PACKAGE. clang comes with the Swift toolchain.
need_header() {
    if ! echo "#include <$1>" | clang -fsyntax-only -x c - 2>/dev/null; then
        missing_packages+=("$2")
    fi
}

if ! command -v swift >/dev/null; then
    echo "swift not found: install a Swift 6.2 or later toolchain, see https://www.swift.org/install/linux/" >&2
    exit 69
fi

need_header curl/curl.h libcurl4-openssl-dev
need_header hiredis/hiredis.h libhiredis-dev
need_header openssl/evp.h libssl-dev
need_header sqlite3.h libsqlite3-dev
need_header expat.h libexpat1-dev
need_header yaml.h libyaml-dev
need_program curl curl
need_program nginx nginx
need_program openssl openssl
need_program python3 python3
need_program redis-server redis-server

if ((${#missing_packages[@]} > 0)); then
    echo "The tests need more packages. On Debian or Ubuntu, run:" >&2
    echo "  sudo apt install ${missing_packages[*]}" >&2
    exit 69
fi

export WXKEEPER_STRICT=1
deploy/scripts/build.sh --build-tests
deploy/scripts/run-tests.sh computing servers
