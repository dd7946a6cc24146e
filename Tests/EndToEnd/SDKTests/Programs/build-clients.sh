#!/usr/bin/env bash
# Compiles the Java and Go clients in the current directory: build-clients.sh PROGRAMS EXAMPLES
set -e
programs=$1 examples=$2
mkdir -p build/keeper
cd build

javac --release 8 -d . "$examples/Keeper.java"
javac -encoding UTF-8 -d . "$programs/Client.java"

cp "$programs/client.go" .
cp "$examples/keeper.go" keeper
printf 'module client\ngo 1.19\n' > go.mod
HOME="$PWD" GOPROXY=off go build -buildvcs=false
