#!/usr/bin/env bash
# Builds a Debian package and a tar.gz in .build/packages. Both need glibc 2.36 (Debian 12, Ubuntu 24.04), libcurl,
# OpenSSL 3, SQLite and expat, but not Swift. BoringSSL, which NIOSSL brings, is compiled in: its fixes need a new build.
#
#   deploy/scripts/package.sh [PROGRAM]     With PROGRAM, packages that file instead of building one.
#
# WXKEEPER_VERSION overrides the package's version.
set -euo pipefail
shopt -s inherit_errexit
given_program=${1:+$(realpath "$1")}
cd "$(dirname "$0")/../.."

packages=$PWD/.build/packages
work=$packages/work
program=$work/wxkeeper

# The program that holds the AppSecrets must contain no simulator, drill or process control. Module names survive
# stripping; the first search makes sure of that.
check_contents() {
    if ! grep --quiet --text KeeperServer "$program"; then
        echo "cannot find module names in the program" >&2
        exit 1
    fi
    if grep --text --only-matching -E 'WeChatSimulator|ClusterLab|ClusterSimulation|SubprocessError' "$program"; then
        echo "the program contains parts of wxkeeper-lab" >&2
        exit 1
    fi
}

# GRDB needs all of Foundation, which has ICU in it.
print_third_party_licenses() {
    local file
    for file in .build/checkouts/*/{LICENSE,NOTICE}* /usr/share/doc/lib{hiredis,icu,yaml}-dev/copyright; do
        if [[ -f $file ]]; then
            printf '\n==== %s ====\n\n%s\n' "${file#.build/checkouts/}" "$(cat "$file")"
        fi
    done
}

# copy_documents FOLDER
copy_documents() {
    mkdir -p "$1"
    cp -r --parents README.md LICENSE docs "$1"
    cp -r --parents deploy/{compose.yaml,grafana,haproxy,kubernetes,nginx,prometheus,systemd} "$1"
    print_third_party_licenses >"$1/THIRD-PARTY-LICENSES"
}

# install_completion SHELL FILE
install_completion() {
    "$program" --generate-completion-script "$1" | install -D --mode=644 /dev/stdin "$2"
}

# Prints the packages whose shared libraries the program needs, with their minimum versions.
print_library_dependencies() {
    local variable
    # dpkg-shlibdeps insists on a debian/control in the current folder, even an empty one.
    install -D /dev/null "$work/debian/control"
    variable=$(cd "$work" && dpkg-shlibdeps --ignore-missing-info -O root/usr/bin/wxkeeper)
    # It does not notice that packed relocations need glibc 2.36.
    echo "${variable#shlibs:Depends=}, libc6 (>= 2.36)"
}

make_archive() {
    local name=wxkeeper-$version-linux-$architecture
    copy_documents "$work/$name"
    install "$program" "$work/$name/"
    tar --create --gzip --owner=0 --group=0 --file "$packages/$name.tar.gz" --directory "$work" "$name"
}

make_debian_package() {
    local root=$work/root
    local libraries

    install -D "$program" "$root/usr/bin/wxkeeper"
    install -D --mode=644 deploy/systemd/wxkeeper.service "$root/usr/lib/systemd/system/wxkeeper.service"
    copy_documents "$root/usr/share/doc/wxkeeper"
    install --mode=644 deploy/scripts/package/copyright "$root/usr/share/doc/wxkeeper/"
    install_completion bash "$root/usr/share/bash-completion/completions/wxkeeper"
    install_completion zsh "$root/usr/share/zsh/vendor-completions/_wxkeeper"
    install_completion fish "$root/usr/share/fish/vendor_completions.d/wxkeeper.fish"

    install -D --target-directory "$root/DEBIAN" deploy/scripts/package/debian/*
    libraries=$(print_library_dependencies)
    cat >"$root/DEBIAN/control" <<CONTROL
Package: wxkeeper
Version: $version
Architecture: $architecture
Maintainer: the wxkeeper authors <wxkeeper@localhost>
Installed-Size: $(du --summarize --block-size=1024 "$root/usr" | cut -f1)
Depends: $libraries, adduser, ca-certificates
Suggests: redis-server | valkey-server, haproxy
Section: net
Priority: optional
Description: central server for WeChat access tokens
 Fetches and renews WeChat tokens and tickets for all your programs, on a single
 node or on a cluster that elects its leader through Redis.
CONTROL

    chmod -R go-w,a+rX "$root"
    dpkg-deb --root-owner-group -Zxz --build "$root" "$packages" >/dev/null
}

deploy/scripts/install.sh dpkg-dev binutils libicu-dev
if [[ -z $given_program ]]; then
    deploy/scripts/build-release.sh
fi

rm -rf "$packages"
mkdir -p "$work"
install --strip "${given_program:-.build/release/wxkeeper}" "$program"
check_contents

version=${WXKEEPER_VERSION:-$("$program" --version)}
architecture=$(dpkg --print-architecture)
make_archive
make_debian_package
rm -r "$work"

cd "$packages"
checksums=$(sha256sum -- *)
echo "$checksums" | tee SHA256SUMS
