#!/usr/bin/env bash
# Installs the missing build and demo dependencies with apt, plus any Debian packages given as arguments.
# Without apt, it lists what is missing and exits with 69.
set -euo pipefail

fail() {
    printf '%s\n' "$@" >&2
    exit 69
}

fail_and_offer_container() {
    # shellcheck disable=SC2016 # The user's shell expands it.
    fail "$@" \
        '  docker run --rm -it --init --name wxkeeper -v "$PWD:/src" -w /src swift:6.3-bookworm' \
        'For a second terminal: docker exec -it wxkeeper bash' \
        "Your browser cannot reach the demo's console in a container, so use wxkeeper status there."
}

# is_older VERSION MINIMUM
is_older() {
    ! printf '%s\n' "$2" "$1" | sort --version-sort --check=quiet
}

has_program() {
    PATH=$PATH:/usr/local/sbin:/usr/sbin command -v "$1" >/dev/null
}

print_macros() {
    local compiler
    compiler=$(command -v clang || echo cc)
    echo "#include <$1>" | "$compiler" -E -dM - 2>/dev/null
}

has_header() {
    print_macros "$1" >/dev/null
}

is_installed() {
    if has_program apt-get; then
        [[ $(dpkg-query --show --showformat '${db:Status-Status}' "$1" 2>/dev/null) == installed* ]]
        return
    fi
    case $1 in
    libcurl4-openssl-dev) has_header curl/curl.h ;;
    libexpat1-dev) has_header expat.h ;;
    libhiredis-dev) has_header hiredis/hiredis.h ;;
    libsqlite3-dev) has_header sqlite3.h ;;
    libssl-dev) has_header openssl/evp.h ;;
    libyaml-dev) has_header yaml.h ;;
    *) has_program "$1" ;;
    esac
}

as_root() {
    if ((EUID == 0)); then
        "$@"
    else
        sudo "$@"
    fi
}

apt_install() {
    as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
        -o DPkg::Lock::Timeout=600 "$@" >/dev/null
}

# Does nothing if libcurl's headers are not installed yet.
reject_old_libcurl() {
    local min_libcurl=7.87 pattern='LIBCURL_VERSION "([0-9.]+)'
    if [[ $(print_macros curl/curlver.h) =~ $pattern ]] && is_older "${BASH_REMATCH[1]}" "$min_libcurl"; then
        fail_and_offer_container "libcurl ${BASH_REMATCH[1]} is too old: wxkeeper needs $min_libcurl or later." \
            'Use Debian 12, Ubuntu 24.04 or a newer system, or run this command in a container:'
    fi
}

if [[ $(uname -s) != Linux ]]; then
    fail_and_offer_container \
        'wxkeeper runs only on Linux. On macOS or Windows, run this command in a Linux virtual machine or container:'
fi

# Swift 6.2 crashes on our sources, but only minutes into the build.
min_swift=6.3
swift_advice="install Swift $min_swift (which we test) or later from https://www.swift.org/install/linux/"
if ! has_program swift; then
    fail "swift not found: $swift_advice"
fi
if [[ $(swift --version 2>&1) =~ Swift\ version\ ([0-9.]+) ]]; then
    found_swift=${BASH_REMATCH[1]}
    if is_older "$found_swift" "$min_swift"; then
        fail "Swift $found_swift is too old: $swift_advice"
    fi
fi
reject_old_libcurl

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

if ! has_program apt-get; then
    fail "Install your distribution's equivalents of these Debian packages, then try again:" "  ${missing[*]}"
fi
if ((EUID != 0)) && ! has_program sudo; then
    fail 'Run this as root, then try again:' "  apt-get install ${missing[*]}"
fi

echo "Installing ${missing[*]} (waits up to 10 minutes for any other apt to finish installing)" >&2
# One broken source fails the update, although the others may have all that we need.
as_root apt-get update -qq || echo 'apt-get update failed; trying to install anyway' >&2
# libcurl comes first, so that no servers are left on a system that cannot build wxkeeper.
if ! is_installed libcurl4-openssl-dev; then
    apt_install libcurl4-openssl-dev
    reject_old_libcurl
fi
# The distribution starts a redis-server of its own on installation; nothing here uses it.
apt_install "${missing[@]}"
