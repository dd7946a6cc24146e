#!/usr/bin/env bash
# Tests the Debian package and the image's files on a minimal Debian 12 with systemd, in a container. Needs root.
#
#   deploy/scripts/package-test.sh [PACKAGE]     Default: what deploy/scripts/package.sh built.
set -euo pipefail
cd "$(dirname "$0")/../.."
package=$(realpath "${1:-$(ls .build/packages/wxkeeper_*.deb)}")

deploy/scripts/install.sh debootstrap systemd-container
debian=.build/debian-12
if [[ ! -e $debian/complete ]]; then
    rm -rf "$debian" && mkdir -p "$debian"
    debootstrap --variant=minbase --include=systemd-sysv,redis-server,haproxy,procps bookworm "$debian" >/dev/null
    touch "$debian/complete"
fi

root=$(mktemp -d) machine=
trap '[[ -z $machine ]] || kill "$machine"; wait; rm -rf "$root"' EXIT
cp -a "$debian/." deploy/scripts/package-test-inside.sh deploy/scripts/image-tree.sh "$root"
cp "$package" "$root/package.deb"
container=(systemd-nspawn --quiet --directory "$root" --register=no --keep-unit --console=pipe)
"${container[@]}" sh -c 'apt-get update -qq && apt-get install -y -qq /package.deb' >/dev/null
"${container[@]}" --private-network --boot </dev/null >/dev/null 2>&1 &
machine=$!
inside() { nsenter --target "$(pgrep --parent "$machine")" --all "$@"; }
for _ in {1..300}; do
    [[ $(inside systemctl is-system-running 2>/dev/null || true) =~ running|degraded ]] && break
    sleep 0.2
done
inside /package-test-inside.sh
