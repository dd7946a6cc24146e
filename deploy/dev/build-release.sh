#!/usr/bin/env bash
# Builds .build/release/wxkeeper as it is shipped: optimised, and with no need for Swift's libraries at run time.
#
#   deploy/dev/build-release.sh [PRODUCT]     Default: wxkeeper.
set -euo pipefail
cd "$(dirname "$0")/../.."

# Distributions have these two libraries under different names, so they are linked statically. The linker takes an
# archive instead of a shared library if it finds the archive in an earlier folder.
archives=$PWD/.build/static-libraries
mkdir -p "$archives"
for archive in libhiredis.a libyaml.a; do
    ln --symbolic --force "$(gcc -print-file-name="$archive")" "$archives/"
done

flags=(
    # Swift 6.4.0 defaults to swiftbuild, which cannot link the runtime statically (swiftlang/swift-build#1764).
    --build-system native
    --static-swift-stdlib
    --disable-local-rpath
    -debug-info-format none
    -Xswiftc -use-ld=lld
    -Xswiftc "-L$archives"
    # These three make the program smaller.
    -Xlinker --no-export-dynamic
    -Xlinker --icf=all
    -Xlinker -z -Xlinker pack-relative-relocs
    # Symbols are resolved at startup, so that the GOT can be made read-only (full RELRO).
    -Xlinker -z -Xlinker now
)
swift build --configuration release --product "${1:-wxkeeper}" "${flags[@]}"
