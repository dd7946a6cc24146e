#!/usr/bin/env bash
# Runs the files of the image as a container would: nobody is root, nothing can be written, the network is its own. Ends
# when the node is ready and the image's health check content, or with 1. Called by deploy/package-test.sh, as root:
# try.sh TREE
set -euo pipefail
[[ ${2:-} == apart ]] || exec unshare --mount --net --pid --fork --kill-child "$0" "$1" apart

cat >"$1/etc/wxkeeper/wxkeeper.yaml" <<'YAML'
cluster: { redis: "redis://127.0.0.1:6379", secret: { value: a-secret-of-the-cluster } }
wechat: { base-url: "http://127.0.0.1:9100" }
apps: [{ appid: wx1, secret: { value: simulated-appsecret } }]
clients: []
YAML
mkdir -p "$1/proc"
mount --bind "$1" "$1"
mount -t proc proc "$1/proc"
mount -o remount,bind,ro "$1"
ip link set lo up

contained() { chroot --userspec=65532:65532 --groups= "$1" /usr/bin/wxkeeper "${@:2}"; }
redis-server --save '' >/dev/null &
contained "$1" simulate --listen 127.0.0.1:9100 --app wx1:simulated-appsecret >/dev/null 2>&1 &
contained "$1" serve --config /etc/wxkeeper/wxkeeper.yaml &
for _ in {1..100}; do
    contained "$1" health && contained "$1" health --live && exit
    sleep 0.2
done 2>/dev/null
exit 1
