#!/usr/bin/env bash
# Sends its input over each connection, and prints the first status line that says 200: flood.sh PORT CONNECTIONS
port=$1 connections=$2
IFS= read -rd '' requests
for _ in $(seq "$connections"); do
    exec {socket}<>"/dev/tcp/127.0.0.1/$port"
    sockets+=("$socket")
done
for socket in "${sockets[@]}"; do
    printf %s "$requests" >&"$socket"
done
sleep 1
for socket in "${sockets[@]}"; do
    head -1 <&"$socket" | grep " 200" && break
done
