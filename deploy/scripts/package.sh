#!/usr/bin/env bash
# Builds a Debian package and a tar.gz in .build/packages. Both need glibc 2.36 (Debian 12, Ubuntu 24.04), libcurl and
# OpenSSL 3, but not Swift. BoringSSL, which NIOSSL brings, is compiled in: its fixes need a new build.
#
#   deploy/scripts/package.sh [PROGRAM]     With PROGRAM, packages that file instead of building one.
#
# WXKEEPER_VERSION overrides the package's version.
set -euo pipefail
given=${1:+$(realpath "$1")}
cd "$(dirname "$0")/../.."

deploy/scripts/install.sh dpkg-dev binutils
packages=$PWD/.build/packages
work=$packages/work
program=$work/wxkeeper
rm -rf "$packages"
mkdir -p "$work"

compile() {
    # Linked statically: not every distribution has these two libraries under the same name.
    ln -s "$(gcc -print-file-name=libhiredis.a)" "$(gcc -print-file-name=libyaml.a)" "$work/"
    local build=(swift build -c release --product wxkeeper --static-swift-stdlib --disable-local-rpath -debug-info-format none)
    local flag built
    for flag in --no-export-dynamic --icf=all -z pack-relative-relocs -z now --strip-all; do
        build+=(-Xlinker "$flag")
    done
    built=$("${build[@]}" --show-bin-path)/wxkeeper
    rm -f "$built"
    WXKEEPER_LINKING="-L$work -use-ld=lld" "${build[@]}"
    install "$built" "$program"
}

# The program that holds the AppSecrets contains no simulator, drill or process control. Module names survive stripping.
check_contents() {
    grep --quiet --text KeeperServer "$program" || { echo "cannot find module names in the program" >&2; exit 1; }
    if grep --text --only-matching -E 'WeChatSimulator|ClusterLab|ClusterSimulation|SubprocessError' "$program"; then
        echo "the program contains parts of wxkeeper-lab" >&2
        exit 1
    fi
}

copy_documents() {
    mkdir -p "$1"
    cp -r --parents README.md LICENSE docs deploy/{compose.yaml,grafana,haproxy,kubernetes,nginx,prometheus,systemd} "$1"
    local file
    for file in .build/checkouts/*/{LICENSE,NOTICE}* /usr/share/doc/lib{hiredis,yaml}-dev/copyright; do
        [[ ! -f $file ]] || printf '\n==== %s ====\n\n%s\n' "${file#.build/checkouts/}" "$(cat "$file")"
    done >"$1/THIRD-PARTY-LICENSES"
}

make_archive() {
    local name=wxkeeper-$version-linux-$architecture
    copy_documents "$work/$name"
    install "$program" "$work/$name/"
    tar --create --gzip --owner=0 --group=0 --file "$packages/$name.tar.gz" --directory "$work" "$name"
}

make_debian_package() {
    local root=$work/root libraries
    put() { install -D --mode=644 /dev/stdin "$root/usr/$1"; }
    install -D "$program" "$root/usr/bin/wxkeeper"
    install -D --target-directory "$root/DEBIAN" deploy/scripts/package/debian/*
    copy_documents "$root/usr/share/doc/wxkeeper"
    put share/doc/wxkeeper/copyright <deploy/scripts/package/copyright
    put lib/systemd/system/wxkeeper.service <deploy/systemd/wxkeeper.service
    "$program" --generate-completion-script bash | put share/bash-completion/completions/wxkeeper
    "$program" --generate-completion-script zsh | put share/zsh/vendor-completions/_wxkeeper
    "$program" --generate-completion-script fish | put share/fish/vendor_completions.d/wxkeeper.fish

    # dpkg-shlibdeps insists on a debian/control, and misses that packed relocations need glibc 2.36.
    install -D /dev/null "$work/debian/control"
    libraries=$(cd "$work" && dpkg-shlibdeps --ignore-missing-info -O root/usr/bin/wxkeeper)
    cat >"$root/DEBIAN/control" <<CONTROL
Package: wxkeeper
Version: $version
Architecture: $architecture
Maintainer: the wxkeeper authors <wxkeeper@localhost>
Installed-Size: $(du --summarize --block-size=1024 "$root/usr" | cut -f1)
Depends: ${libraries#shlibs:Depends=}, libc6 (>= 2.36), adduser, ca-certificates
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

if [[ -n $given ]]; then install --strip "$given" "$program"; else compile; fi
check_contents
version=${WXKEEPER_VERSION:-$("$program" --version)}
architecture=$(dpkg --print-architecture)
make_archive
make_debian_package
rm -r "$work"
(cd "$packages" && sha256sum -- * | tee SHA256SUMS)
