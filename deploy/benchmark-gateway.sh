#!/bin/bash
# Measures the gateway over TLS, and exits with 1 if a target is missed. Needs nginx, curl, openssl and 4 GB in /var/tmp.
#   - CALLS (200) at once, each 20 MB up and 20 MB down: under 300 MB, and at most twice the CPU of nginx's proxy_pass.
#   - With 50 ms to WeChat, the median call takes at most 60 ms.
# PROGRAMS is a folder with release builds of wxkeeper and wxkeeper-lab; without it they are built.
set -euo pipefail
cd "$(dirname "$0")/.."
[ -n "${PROGRAMS:-}" ] || swift build -c release --static-swift-stdlib
PATH=$(realpath "${PROGRAMS:-.build/release}"):$PATH:/usr/sbin
: "${CALLS:=200}" "${PORT:=21400}"
work=$(mktemp -d -p /var/tmp)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$work"' EXIT
cd "$work"
umask 077

wechat=127.0.0.1:$PORT node=127.0.0.1:$((PORT + 1)) proxy=127.0.0.1:$((PORT + 2))
key=$(openssl rand -hex 24) secret=$(openssl rand -hex 16) size=$((20 << 20)) missed=0
head -c $size /dev/urandom >file
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -days 90 \
    -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem 2>/dev/null
cat >wxkeeper.yaml <<END
node: { listen: "$node", state: $work/state, tls: { certificate: cert.pem, key: key.pem } }
wechat: { base-url: "https://$wechat", ca: cert.pem }
apps: [{ appid: wx1, secret: { value: "$secret" } }]
clients: [{ id: bot, key: { value: "$key" }, apps: all, can: [read, call] }]
END
# With its default buffering nginx also keeps each upload in a file.
cat >nginx.conf <<END
daemon off; master_process off; pid nginx.pid;
events { worker_connections 2048; }
http {
    $(printf '%s_temp_path temp; ' client_body proxy fastcgi uwsgi scgi)
    access_log off; client_max_body_size 0; ssl_protocols TLSv1.3; proxy_ssl_protocols TLSv1.3;
    upstream wechat { server $wechat; keepalive 256; }
    server {
        listen $proxy ssl; ssl_certificate cert.pem; ssl_certificate_key key.pem;
        location / { proxy_pass https://wechat; proxy_http_version 1.1; proxy_set_header Connection ""; }
    }
}
END

fetch() { curl --no-progress-meter --fail --noproxy '*' --cacert cert.pem "$@"; }
await() { fetch --silent --retry 60 --retry-delay 1 --retry-all-errors "$@"; }
wxkeeper-lab simulate --listen "$wechat" --app "wx1:$secret" --latency 50ms --tls cert.pem key.pem >/dev/null &
await "https://$wechat/simulator/apps" >/dev/null
nginx -p "$work" -c nginx.conf -e stderr &
nginx=$!
wxkeeper serve --config wxkeeper.yaml --log-level warning >/dev/null &
wxkeeper=$!
token=$(await -H "Authorization: Bearer $key" "https://$node/token" | sed 's/.*"access_token":"\([^"]*\).*/\1/')

# latency ADDRESS TOKEN: the median in milliseconds, with a new connection for each call as PHP makes them.
latency() {
    fetch -H 'Connection: close' -o /dev/null -w '%{time_total}\n' "https://$1/cgi-bin/echo?access_token=$2&n=[1-41]" |
        sort -n | awk 'NR == 21 { printf "%.0f", $1 * 1000 }'
}

# load ADDRESS TOKEN PID: the milliseconds of CPU that the process spends on all uploads and downloads.
load() {
    local many=(--parallel --parallel-immediate --parallel-max "$CALLS") query="access_token=$2&n=[1-$CALLS]" start up down
    start=$(awk '{ print $14 + $15 }' "/proc/$3/stat")
    up=$(fetch "${many[@]}" -X POST -T file "https://$1/cgi-bin/media/upload?$query" | grep -o "\"bytes\":$size" | wc -l)
    down=$(fetch "${many[@]}" -o /dev/null -w '%{size_download}\n' "https://$1/cgi-bin/media/get?media_id=$size&$query" |
        grep -cx $size)
    [ "$up $down" = "$CALLS $CALLS" ] || { echo "$1: only $up uploads and $down downloads arrived" >&2; exit 1; }
    awk -v start="$start" '{ print ($14 + $15 - start) * 10 }' "/proc/$3/stat"
}

# report VALUE LIMIT TEXT
report() { if [ "$1" -le "$2" ]; then echo "ok      $3"; else echo "MISSED  $3"; missed=1; fi; }

ours=$(latency "$node" "$key")
report "$ours" 60 "latency: $ours ms; straight to WeChat $(latency "$wechat" "$token") ms"
ours=$(load "$node" "$key" $wxkeeper)
theirs=$(load "$proxy" "$token" $nginx)
report "$ours" $((2 * theirs)) "CPU: $ours ms; nginx $theirs ms"
peak=$(awk '/VmHWM/ { print int($2 / 1024) }' /proc/$wxkeeper/status)
report "$peak" 299 "peak memory: $peak MB"
exit $missed
