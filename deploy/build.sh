#!/usr/bin/env bash
# The quickest first build, into .build/debug: whole modules, without optimisation or debug information.
# Arguments go to `swift build`.
set -euo pipefail
cd "$(dirname "$0")/.."

# BoringSSL's 283 files would spend most of their time parsing the same headers.
swift package resolve
includes=$PWD/.build/checkouts/swift-nio-ssl/Sources/CNIOBoringSSL/include
clang=$(swiftc -print-target-info | sed -n 's|.*"runtimeResourcePath": "\(.*\)/lib/swift".*|\1|p')/bin/clang
header=$PWD/.build/precompiled-$("$clang" --version | cksum | cut -d' ' -f1).h
if [[ ! -f $header.pch || -n $(find "$includes" -newer "$header.pch") ]]; then
    printf '#include <%s>\n' algorithm atomic memory optional string_view CNIOBoringSSL.h >"$header"
    "$clang" -x c++-header -std=c++17 -fblocks -fPIC -fpch-instantiate-templates -w -I "$includes" \
        -D_GNU_SOURCE -D_POSIX_C_SOURCE=200112L "$header" -o "$header.pch"
fi

flags=(-debug-info-format none -Xcxx -include-pch -Xcxx "$header.pch")
for flag in -wmo -num-threads 2 -no-emit-module-separately-wmo -use-ld=lld; do flags+=(-Xswiftc "$flag"); done
# The compiler would remark on -wmo for every module.
swift build "${flags[@]}" "$@" 2>&1 | sed --unbuffered '/^\(warning\|remark\): .*whole.module.optimization/d'
