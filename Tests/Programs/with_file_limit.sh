#!/usr/bin/env bash
# Runs $PROGRAM with at most $LIMIT open files, and passes the arguments on.
ulimit -n "$LIMIT" && exec "$PROGRAM" "$@"
