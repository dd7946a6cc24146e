#!/usr/bin/env bash
# The quickest first build, into .build/debug: whole modules, without optimisation or debug information.
# Arguments go to `swift build`.
set -euo pipefail
cd "$(dirname "$0")/../.."

flags=(
    # Swift 6.4 defaults to swiftbuild, which makes one test program per target. run-tests.sh needs a single one.
    --build-system native
    -debug-info-format none
    # One compiler run per module does less work in total than one per batch of files.
    -Xswiftc -wmo
    -Xswiftc -no-emit-module-separately-wmo
    # With threads, the compiler still writes one object per source file, which SwiftPM expects.
    -Xswiftc -num-threads -Xswiftc 2
    -Xswiftc -use-ld=lld
)

# The compiler would remark on -wmo for every module.
swift build "${flags[@]}" "$@" 2>&1 | sed --unbuffered '/^\(warning\|remark\): .*whole.module.optimization/d'
