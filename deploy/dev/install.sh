#!/usr/bin/env bash
# Installs the missing build and demo dependencies on Debian or Ubuntu, plus any packages given as arguments.
set -euo pipefail

is_installed() {
    local status
    status=$(dpkg-query --show --showformat '${Status}' "$1" 2>/dev/null)
    [[ $status == 'install ok installed'* ]]
}

as_root() {
    if ((EUID == 0)); then
        "$@"
    else
        sudo "$@"
    fi
}

if ! command -v swift >/dev/null; then
    echo "swift not found: install a Swift 6.2 or later toolchain, see https://www.swift.org/install/linux/" >&2
    exit 69
fi

missing=()
libraries=(libhiredis-dev libcurl4-openssl-dev libexpat1-dev libsqlite3-dev libssl-dev libyaml-dev)
for package in "${libraries[@]}" redis-server haproxy curl openssl "$@"; do
    if ! is_installed "$package"; then
        missing+=("$package")
    fi
done
if ((${#missing[@]} == 0)); then
    exit 0
fi

echo "Installing ${missing[*]}" >&2
as_root apt-get update -qq
# The distribution starts a redis-server of its own on installation; nothing here uses it.
as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
