#!/usr/bin/env bash
# Collects the container image's files in FOLDER, from the Debian package and this system's libraries.
#
#   image-tree.sh PACKAGE FOLDER
set -euo pipefail
package=$1
tree=$2

mkdir -p "$tree"/{etc/ssl/certs,etc/wxkeeper,usr/lib/ssl,var/tmp}
chmod 1777 "$tree/var/tmp"

# The program, its licences, its SBOM and the shared libraries that it loads.
dpkg-deb --fsys-tarfile "$package" |
    tar --extract --directory "$tree" ./usr/bin/wxkeeper \
        ./usr/share/doc/wxkeeper/{copyright,THIRD-PARTY-LICENSES,sbom.cdx.json}
ldd "$tree/usr/bin/wxkeeper" |
    grep --only-matching '/[^ ]*' |
    xargs cp --dereference --parents --target-directory "$tree"

# The CA certificates, where libcurl and OpenSSL look for them.
cp --dereference --parents --target-directory "$tree" /etc/ssl/certs/ca-certificates.crt
ln -s /etc/ssl/certs/ca-certificates.crt "$tree/usr/lib/ssl/cert.pem"

# What glibc needs to look up the user and host names.
echo 'wxkeeper:x:65532:65532::/:/sbin/nologin' >"$tree/etc/passwd"
echo 'wxkeeper:x:65532:' >"$tree/etc/group"
echo 'hosts: files dns' >"$tree/etc/nsswitch.conf"
