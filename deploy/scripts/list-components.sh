#!/usr/bin/env bash
# Lists the components of PROGRAM and its image in FOLDER, so that a scanner can generate an SBOM.
#
#   deploy/scripts/list-components.sh PROGRAM FOLDER
#
# Scanning the image itself would find nothing: it has no package database, and the Swift packages are linked in.
set -euo pipefail
program=$(realpath "$1")
folder=$(realpath --canonicalize-missing "$2")
cd "$(dirname "$0")/../.."

print_debian_packages() {
    local library
    for library in $(ldd "$program" | grep --only-matching '/[^ ]*'); do
        # dpkg may know a library under /lib or /usr/lib, so search by its name. It prints "PACKAGE:ARCH: PATH".
        dpkg-query --search "*/$(basename "$(realpath "$library")")" | cut --delimiter=: --fields=1
    done
    # The first two are linked statically.
    printf '%s\n' libhiredis-dev libyaml-dev ca-certificates
}

mkdir -p "$folder"/{etc,var/lib/dpkg}
cp Package.resolved "$folder/"
cp --dereference /etc/os-release "$folder/etc/"
print_debian_packages | sort --unique | xargs dpkg-query --status >"$folder/var/lib/dpkg/status"
