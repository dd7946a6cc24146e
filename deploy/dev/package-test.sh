#!/usr/bin/env bash
# Tests the packages and the image's files on a minimal Debian 12 with systemd, in a container. Uses sudo.
#
#   deploy/dev/package-test.sh [FOLDER]     Default: .build/packages, where package.sh puts them.
set -euo pipefail
if ((EUID != 0)); then
    exec sudo env "PATH=$PATH:/usr/sbin" "$0" "$@"
fi
given_folder=${1:+$(realpath "$1")}
cd "$(dirname "$0")/../.."
packages=${given_folder:-.build/packages}

debian=.build/debian-12
root=$(mktemp -d)
nspawn=(systemd-nspawn --quiet --directory "$root" --register=no --keep-unit --console=pipe)
nspawn_pid=

clean_up() {
    if [[ -n $nspawn_pid ]]; then
        kill "$nspawn_pid"
    fi
    wait
    rm -rf "$root"
}
trap clean_up EXIT

# The download takes minutes, so the result is kept, and each run works on a copy.
download_debian() {
    rm -rf "$debian"
    mkdir -p "$debian"
    debootstrap --variant=minbase --include=systemd-sysv,redis-server,haproxy,procps bookworm "$debian" >/dev/null
    touch "$debian/complete"
}

# Runs a command in the booted container, whose first process is the child of systemd-nspawn.
in_container() {
    nsenter --target "$(pgrep --parent "$nspawn_pid")" --all "$@"
}

wait_for_boot() {
    local state
    for _ in {1..300}; do
        state=$(in_container systemctl is-system-running 2>/dev/null || true)
        if [[ $state == running || $state == degraded ]]; then
            return
        fi
        sleep 0.2
    done
}

deploy/dev/install.sh debootstrap systemd-container
if [[ ! -e $debian/complete ]]; then
    download_debian
fi

cp -a "$debian/." deploy/dev/package-test-inside.sh deploy/dev/image-tree.sh "$root"
cp "$packages"/wxkeeper_*.deb "$root/package.deb"
cp "$packages"/wxkeeper-*-linux-*.tar.gz "$root/package.tar.gz"
"${nspawn[@]}" sh -c 'apt-get update -qq && apt-get install -y -qq /package.deb' >/dev/null

"${nspawn[@]}" --private-network --boot </dev/null >/dev/null 2>&1 &
nspawn_pid=$!
wait_for_boot
in_container /package-test-inside.sh
