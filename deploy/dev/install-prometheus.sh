#!/usr/bin/env bash
# Puts prometheus and promtool in .build/prometheus. Installing their package would start a server, so it is unpacked.
set -euo pipefail
cd "$(dirname "$0")/../.."

folder=$PWD/.build/prometheus
if [[ -x $folder/prometheus && -x $folder/promtool ]]; then
    exit 0
fi

work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"

apt-get -qq -o APT::Sandbox::User=root download prometheus
dpkg-deb --extract prometheus_*.deb .
# Newer distributions have a separate package for promtool.
if [[ ! -e usr/bin/promtool ]]; then
    apt-get -qq -o APT::Sandbox::User=root download promtool
    dpkg-deb --extract promtool_*.deb .
fi
install -D --target-directory "$folder" usr/bin/{prometheus,promtool}
