#!/bin/bash
# Measures GET /token against nginx's `return 200` in about nine minutes, and exits with 1 if a target is missed.
# docs/performance.md explains the figures and the variables.
set -euo pipefail
cd "$(dirname "$0")/.."
PATH=$PATH:/usr/sbin
: "${SCHEMES:=http https}" "${APPS:=1 1000}" "${CONNECTIONS:=64 1000}" "${ROUNDS:=3}" "${DURATION:=1}" "${PORT:=12130}"

for tool in wrk nginx openssl curl taskset; do
    command -v $tool >/dev/null || { echo "$tool is missing: apt install wrk nginx openssl curl util-linux" >&2; exit 69; }
done
for port in "$PORT" $((PORT + 1)) $((PORT + 2)); do
    ! (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null || { echo "port $port is in use: set PORT" >&2; exit 69; }
done
if [ -z "${PROGRAMS:-}" ]; then
    swift build -c release --static-swift-stdlib --product wxkeeper
    PROGRAMS=.build/release
fi
wxkeeper=$(realpath "$PROGRAMS/wxkeeper")
work=$(mktemp -d)
trap 'exec 2>/dev/null; kill -KILL $(jobs -p) || true; wait; rm -rf "$work"' EXIT
cd "$work"
umask 077
ulimit -n "$(ulimit -Hn)"

# The servers get the first processor and wrk the last.
cpus=$(awk '/Cpus_allowed_list/ { print $2 }' /proc/self/status)
token=$(openssl rand -hex 68) key=$(openssl rand -hex 24) limited_key=$(openssl rand -hex 24)
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -days 90 \
    -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem 2>/dev/null

# nginx also plays WeChat: its answer is a valid reply to stable_token.
cat >nginx.conf <<END
daemon off; master_process off; pid nginx.pid;
events { worker_connections 16384; }
http {
    $(printf '%s_temp_path temp; ' client_body proxy fastcgi uwsgi scgi)
    access_log off; keepalive_requests 1000000000; default_type application/json;
    server {
        listen 127.0.0.1:$((PORT + 1)) backlog=4096;
        listen 127.0.0.1:$((PORT + 2)) backlog=4096 ssl;
        ssl_certificate cert.pem; ssl_certificate_key key.pem; ssl_protocols TLSv1.3;
        ssl_conf_command Ciphersuites TLS_AES_128_GCM_SHA256;
        return 200 '{"appid":"wx0000000000000001","access_token":"$token","expires_in":7200}';
    }
}
END
taskset -c "${cpus%%[,-]*}" nginx -p "$work" -c nginx.conf -e stderr &
nginx=$!

cat >load.lua <<'END'
local ffi, env = require("ffi"), os.getenv
ffi.cdef("int clock_getcpuclockid(int, int *); int clock_gettime(int, long *);")
local time, cpu, monotonic = ffi.new("long[2]"), ffi.new("int[1]"), 1
ffi.C.clock_getcpuclockid(tonumber(env("SERVER")), cpu)
local function microseconds(clock)
    ffi.C.clock_gettime(clock, time)
    return tonumber(time[0]) * 1e6 + tonumber(time[1]) / 1e3
end

-- Requests wait until the connections are open: accepting and TLS handshakes are not what is measured.
local start = microseconds(monotonic) + env("WAIT") * 1e6
if env("WAIT") ~= "0" then function delay() return math.max(0, (start - microseconds(monotonic)) / 1e3) end end

local apps, isTraced, sent, worker = tonumber(env("APP_COUNT")), env("KIND") ~= "repeated", 0, nil
local format = "GET /token?appid=wx%016d HTTP/1.1\r\nHost: localhost\r\nUser-Agent: wrk\r\nAccept: */*\r\n"
    .. "Authorization: Bearer " .. env("KEY") .. (isTraced and "\r\ntraceparent: 00-%032x-%016x-01" or "") .. "\r\n\r\n"
function setup(thread) worker = thread end
function request()
    sent = sent + 1
    if sent == 2 then before = microseconds(cpu[0]) end -- wrk only inspects the first
    return format:format(sent % apps + 1, sent, sent)
end
function done(summary, latency)
    for kind, count in pairs(summary.errors) do assert(count == 0, count .. " " .. kind .. " errors") end
    assert(summary.requests > 0, "no answers: on a slow or busy machine, raise HANDSHAKES")
    print("result", (microseconds(cpu[0]) - worker:get("before")) / summary.requests, latency:percentile(99) / 1e3)
end
END

start_node() {
    {
        echo "node:"
        echo "  listen: 127.0.0.1:$PORT"
        echo "  state: $work/state-$scheme-$apps"
        [ "$scheme" = http ] || echo "  tls: { certificate: cert.pem, key: key.pem }"
        echo "wechat: { base-url: 'http://127.0.0.1:$((PORT + 1))' }"
        echo "clients:"
        echo "  - { id: plain, key: { value: $key }, apps: all }"
        echo "  - { id: limited, key: { value: $limited_key }, apps: all, from: [127.0.0.0/8], limits: { reads: 1000000/s } }"
        echo "apps:"
        seq -f "  - { appid: wx%016.0f, secret: { value: ${token:0:32} } }" "$apps"
    } >wxkeeper.yaml
    taskset -c "${cpus%%[,-]*}" "$wxkeeper" serve --config wxkeeper.yaml --event-loops 1 >node.log 2>&1 &
    node=$!
    for _ in $(seq 600); do
        curl -sk "$scheme://127.0.0.1:$PORT/health" | grep -q "\"well\":${apps}[,}]" && return
        kill -0 $node || break
        sleep 0.2
    done
    tail node.log >&2
    exit 1
}

# measure NAME PID PORT KIND KEY: appends CPU per read and p99 to the file NAME-KIND.result.
measure() {
    local wait=$((connections / 1000))
    [ "$scheme" = http ] || wait=${HANDSHAKES:-$((1 + connections / 90))}
    SERVER=$2 KIND=$4 KEY=$5 APP_COUNT=$apps WAIT=$wait taskset -c "${cpus##*[,-]}" \
        wrk -t1 -c"$connections" -d$((DURATION + wait)) --timeout 10 -s load.lua "$scheme://127.0.0.1:$3" |
        grep ^result >>"$1-$4.result"
}

median() { cut -f"$2" "$1.result" | sort -g | sed -n "$(((ROUNDS + 1) / 2))p"; }

# report KIND NGINX_KIND TARGET: prints one row, and fails if it misses a target.
report() {
    echo "$scheme $apps $connections $1 $(median "node-$1" 2) $(median "nginx-$2" 2)" \
        "$(median "node-$1" 3) $(median "nginx-$2" 3)" | awk -v target="$3" '{
        missed = $5 > target * $6 || $7 > 2 * $8
        printf "%-6s %5d %6d  %-9s %6.1f %6.1f %6.2f   %6.2f %6.2f %6.2f%s\n",
            $1, $2, $3, $4, $5, $6, $5 / $6, $7, $8, $7 / $8, missed ? "  MISSED" : ""
        exit missed }'
}

echo "scheme  apps  conns  request   CPU µs  nginx  ratio   p99 ms  nginx  ratio"
status=0
for scheme in $SCHEMES; do
    [ "$scheme" = http ] && nginx_port=$((PORT + 1)) || nginx_port=$((PORT + 2))
    for apps in $APPS; do
        start_node
        for connections in $CONNECTIONS; do
            rm -f ./*.result
            for _ in $(seq "$ROUNDS"); do
                measure nginx $nginx $nginx_port repeated "$key"
                measure node $node "$PORT" repeated "$key"
                measure node $node "$PORT" traced "$key"
                measure nginx $nginx $nginx_port traced "$key"
                measure node $node "$PORT" limited "$limited_key"
            done
            report repeated repeated 1.6 || status=1
            report traced traced 1.6 || status=1
            report limited traced 1.8 || status=1
        done
        kill $node
        wait $node
    done
done
exit $status
