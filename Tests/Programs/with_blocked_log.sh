#!/usr/bin/env bash
# Runs a command whose output goes to a full pipe: with_blocked_log.sh COMMAND...
mkfifo log && exec 1<>log 2>&1
dd if=/dev/zero of=log oflag=nonblock 2>/dev/null
exec "$@"
