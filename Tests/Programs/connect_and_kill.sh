#!/usr/bin/env bash
# Sends SIGTERM to a server while connecting to it again and again: connect_and_kill.sh PORT PID
port=$1 server=$2
for count in {1..600}; do
    # shellcheck disable=SC2034 # The connection only has to stay open.
    exec {socket}<>"/dev/tcp/127.0.0.1/$port"
    ((count == 200)) && kill "$server"
done
