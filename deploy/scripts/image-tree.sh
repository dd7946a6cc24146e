#!/usr/bin/env bash
# Collects the image's files from the Debian package and this system's libraries: tree.sh PACKAGE FOLDER
set -euo pipefail
package=$1 tree=$2

mkdir -p "$tree"/{etc/ssl/certs,etc/wxkeeper,usr/lib/ssl,var/tmp}
chmod 1777 "$tree/var/tmp"
dpkg-deb --fsys-tarfile "$package" | tar --extract --directory "$tree" ./usr/bin/wxkeeper ./usr/share/doc/wxkeeper/copyright \
    ./usr/share/doc/wxkeeper/THIRD-PARTY-LICENSES
ldd "$tree/usr/bin/wxkeeper" | grep -o '/[^ ]*' | xargs cp --dereference --parents --target-directory "$tree"
cp --dereference --parents --target-directory "$tree" /etc/ssl/certs/ca-certificates.crt
ln -s /etc/ssl/certs/ca-certificates.crt "$tree/usr/lib/ssl/cert.pem"
echo 'wxkeeper:x:65532:65532::/:/sbin/nologin' >"$tree/etc/passwd"
echo 'wxkeeper:x:65532:' >"$tree/etc/group"
echo 'hosts: files dns' >"$tree/etc/nsswitch.conf"
