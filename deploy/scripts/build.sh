#!/usr/bin/env bash
# The quickest first build, into .build/debug: whole modules, without optimisation or debug information.
# Arguments go to `swift build`.
set -euo pipefail
cd "$(dirname "$0")/../.."

flags=(-debug-info-format none)
for flag in -wmo -num-threads 2 -no-emit-module-separately-wmo -use-ld=lld; do flags+=(-Xswiftc "$flag"); done
# The compiler would remark on -wmo for every module.
swift build "${flags[@]}" "$@" 2>&1 | sed --unbuffered '/^\(warning\|remark\): .*whole.module.optimization/d'
