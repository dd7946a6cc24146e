#!/usr/bin/env bash
# The quickest first build, into .build/debug: whole modules, without optimisation or debug information.
# Arguments go to `swift build`.
set -euo pipefail
cd "$(dirname "$0")/.."

# BoringSSL's 283 files would spend half their time parsing the same standard headers.
clang=$(swiftc -print-target-info | sed -n 's|.*"runtimeResourcePath": "\(.*\)/lib/swift".*|\1|p')/bin/clang
header=$PWD/.build/standard-$("$clang" --version | cksum | cut -d' ' -f1).h
if [[ ! -f $header.pch ]]; then
    mkdir -p .build
    printf '#include <%s>\n' algorithm atomic memory optional string_view >"$header"
    "$clang" -x c++-header -std=c++17 -fblocks -fPIC -fpch-instantiate-templates "$header" -o "$header.pch"
fi

flags=(-debug-info-format none -Xcxx -include-pch -Xcxx "$header.pch")
for flag in -wmo -num-threads 2 -no-emit-module-separately-wmo -use-ld=lld; do flags+=(-Xswiftc "$flag"); done
# The compiler would remark on -wmo for every module.
swift build "${flags[@]}" "$@" 2>&1 | sed --unbuffered '/^\(warning\|remark\): .*whole.module.optimization/d'
