#!/usr/bin/env bash
# Runs $PROGRAM with a tmpfs of $SIZE mounted on $FOLDER, and passes the arguments on.
set -e
mkdir -p "$FOLDER"
# shellcheck disable=SC2016 # The inner shell expands the variables.
exec unshare -Urm sh -c 'mount -t tmpfs -o "size=$SIZE,mode=700" none "$FOLDER" && exec "$PROGRAM" "$@"' sh "$@"
