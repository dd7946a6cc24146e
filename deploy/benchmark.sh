#!/usr/bin/env bash
# Measures wxkeeper's CPU time per request against nginx, for typical client workloads. A full run takes about
# three minutes, and exits with 1 if a request fails, but not for a missed aim.
# docs/internals/performance.md explains the
# rows.
#
#   --program FILE    The wxkeeper to measure. Default: a new release build.
#   --rows REGEX      Only the rows whose names match, such as 'kept http ' or 'gateway'.
#   --seconds N       How long each server is measured per row, in rounds of one second. Default: 4.
#   --transfers N     Also send N files of 20 MB up and down through the gateway at once. Needs N x 40 MB in /var/tmp.
#   --port N          The first of six free ports on 127.0.0.1. Default: 12130.
set -euo pipefail
shopt -s inherit_errexit
repository=$(realpath "$(dirname "$0")/..")
PATH=$PATH:/usr/sbin
# Numbers are passed between programs as text, with a decimal point.
export LC_ALL=C
# A system's own OpenSSL settings could force a costlier key exchange on nginx and curl.
export OPENSSL_CONF=/dev/null

program=
row_filter=
rounds=4
transfers=0
first_port=12130

connections=32
handshakes_per_round=500
file_size=$((20 * 1024 * 1024))
echo_module=/usr/lib/nginx/modules/ngx_http_echo_module.so

# fail STATUS MESSAGE
fail() {
    echo "$2" >&2
    exit "$1"
}

read_options() {
    local usage="usage: deploy/benchmark.sh [--program FILE] [--rows REGEX] [--seconds N] [--transfers N] [--port N]"
    while (($# > 0)); do
        (($# >= 2)) || fail 64 "$usage"
        case $1 in
        --program) program=$(realpath "$2") ;;
        --rows) row_filter=$2 ;;
        --seconds) rounds=$2 ;;
        --transfers) transfers=$2 ;;
        --port) first_port=$2 ;;
        *) fail 64 "$usage" ;;
        esac
        shift 2
    done
}

check_machine() {
    local tool number
    for tool in wrk nginx openssl curl taskset; do
        command -v "$tool" >/dev/null || fail 69 "$tool is missing: apt install wrk nginx openssl curl util-linux"
    done
    [[ -f $echo_module ]] || fail 69 "$echo_module is missing: apt install libnginx-mod-http-echo"
    for number in $(seq "$first_port" $((first_port + 5))); do
        if (: <>"/dev/tcp/127.0.0.1/$number") 2>/dev/null; then
            fail 69 "port $number is in use: choose others with --port"
        fi
    done
}

# ---- The servers ----
#
# There are three, each with HTTP and HTTPS: `wxkeeper`, the `nginx` that it is compared with, and another nginx that
# simulates `wechat`. Both arrays have keys such as "nginx https".

declare -A port pid

assign_ports() {
    local next=$first_port
    local server scheme
    for server in wxkeeper nginx wechat; do
        for scheme in http https; do
            port[$server $scheme]=$next
            next=$((next + 1))
        done
    done
}

# The server under test gets the first CPU. The load generator and WeChat get the last.
assign_processors() {
    local allowed
    allowed=$(awk '/Cpus_allowed_list/ { print $2 }' /proc/self/status)
    server_cpu=${allowed%%[,-]*}
    load_cpu=${allowed##*[,-]}
}

make_credentials() {
    appid=wx0123456789abcdef
    corpid=ww0123456789abcdef
    appsecret=$(openssl rand -hex 16)
    reader_key=$(openssl rand -hex 24)
    caller_key=$(openssl rand -hex 24)

    # These are as long as WeChat's.
    token=$(openssl rand -hex 68)
    wecom_token=$(openssl rand -hex 107)
    ticket=$(openssl rand -hex 43)

    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -days 90 \
        -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem 2>/dev/null
}

# url SERVER SCHEME
url() {
    echo "$2://127.0.0.1:${port[$1 $2]}"
}

fetch() {
    taskset -c "$load_cpu" curl --no-progress-meter --fail --noproxy '*' --cacert cert.pem "$@"
}

# wait_for URL TEXT: waits until the response contains the text.
wait_for() {
    for _ in {1..150}; do
        if [[ $(fetch "$1" 2>/dev/null) == *"$2"* ]]; then
            return
        fi
        sleep 0.2
    done
    tail ./*.log >&2
    fail 1 "a server did not become ready"
}

# start_nginx SERVER CPU OTHER_PATHS: serves static responses on the credential paths. OTHER_PATHS is the
# configuration for everything else.
start_nginx() {
    local server=$1 cpu=$2 other_paths=$3

    cat >"$server.conf" <<END
load_module $echo_module;
daemon off;
master_process off;
pid $server.pid;
events { worker_connections 4096; }
http {
    $(printf "%s_temp_path $server-temp; " client_body proxy fastcgi uwsgi scgi)
    access_log off;
    keepalive_requests 1000000000;
    client_max_body_size 0;
    default_type application/json;
    split_clients \$request_id \$delay { 20% 0.05; 20% 0.073; 20% 0.101; 20% 0.127; * 0.15; }

    # The same certificate as wxkeeper's, and no resumed sessions. Both servers take the caller's first cipher.
    ssl_certificate cert.pem;
    ssl_certificate_key key.pem;
    ssl_protocols TLSv1.3;
    ssl_session_tickets off;

    proxy_http_version 1.1;
    proxy_set_header Connection "";
    proxy_ssl_protocols TLSv1.3;
    upstream wechat_http { server 127.0.0.1:${port[wechat http]}; keepalive 256; keepalive_requests 1000000000; }
    upstream wechat_https { server 127.0.0.1:${port[wechat https]}; keepalive 256; keepalive_requests 1000000000; }

    server {
        listen 127.0.0.1:${port[$server http]} backlog=4096;
        listen 127.0.0.1:${port[$server https]} backlog=4096 ssl;

        location = /token { return 200 '{"appid":"$appid","access_token":"$token","expires_in":7200}'; }
        location = /ticket { return 200 '{"appid":"$appid","ticket":"$ticket","expires_in":7200}'; }
        location = /cgi-bin/token { return 200 '{"access_token":"$token","expires_in":7200}'; }
        location = /cgi-bin/stable_token { return 200 '{"access_token":"$token","expires_in":7200}'; }
        location = /cgi-bin/gettoken {
            return 200 '{"errcode":0,"errmsg":"ok","access_token":"$wecom_token","expires_in":7200}';
        }
        location = /cgi-bin/ticket/getticket {
            return 200 '{"errcode":0,"errmsg":"ok","ticket":"$ticket","expires_in":7200}';
        }
        $other_paths
    }
}
END
    taskset -c "$cpu" nginx -p "$PWD" -c "$server.conf" -e stderr 2>"$server.log" &
    pid[$server http]=$!
    pid[$server https]=$!
    wait_for "$(url "$server" http)/token" "$token"
}

start_wechat() {
    # shellcheck disable=SC2016 # This is nginx's variable.
    start_nginx wechat "$load_cpu" '
        location / { return 200 "{\"errcode\":0,\"errmsg\":\"ok\"}"; }
        location = /cgi-bin/message/template/send {
            echo_read_request_body;
            echo_sleep $delay;
            echo "{\"errcode\":0,\"errmsg\":\"ok\"}";
        }
        location = /cgi-bin/media/get {
            alias file;
            default_type application/octet-stream;
            add_header Content-Disposition attachment;
        }
        # A static response would be sent before the upload has arrived. A proxy reads all of it first.
        location = /cgi-bin/media/upload {
            proxy_pass http://wechat_http/;
            proxy_pass_request_body off;
            proxy_set_header Content-Length "";
        }'
}

start_reference() {
    # shellcheck disable=SC2016 # These are nginx's variables.
    start_nginx nginx "$server_cpu" 'location / { proxy_pass $scheme://wechat_$scheme; }'
}

# start_wxkeeper SCHEME: the node uses that scheme for both its callers and WeChat.
start_wxkeeper() {
    local scheme=$1
    local tls=
    if [[ $scheme == https ]]; then
        tls='tls: { certificate: cert.pem, key: key.pem }'
    fi

    cat >"wxkeeper-$scheme.yaml" <<END
node:
  listen: 127.0.0.1:${port[wxkeeper $scheme]}
  state: $PWD/state-$scheme
  $tls
wechat:
  base-url: $(url wechat "$scheme")
  ca: cert.pem
apps:
  - { appid: $appid, secret: { value: "$appsecret" }, tickets: [jsapi] }
  - { appid: hr, kind: wecom, corpid: $corpid, secret: { value: "$appsecret" } }
clients:
  - { id: reader, key: { value: "$reader_key" }, apps: all, can: [read] }
  - { id: caller, key: { value: "$caller_key" }, apps: [$appid], can: [call] }
END
    taskset -c "$server_cpu" "$program" serve --config "wxkeeper-$scheme.yaml" >"wxkeeper-$scheme.log" 2>&1 &
    pid[wxkeeper $scheme]=$!

    local node
    node=$(url wxkeeper "$scheme")
    wait_for "$node/cgi-bin/ticket/getticket?access_token=$token&type=jsapi" "$ticket"
    wait_for "$node/cgi-bin/gettoken?corpid=$corpid&corpsecret=$reader_key" "$wecom_token"
}

# fetch_pass SCHEME: prints what a gateway client gets instead of the token.
fetch_pass() {
    fetch "$(url wxkeeper "$1")/cgi-bin/token?grant_type=client_credential&appid=$appid&secret=$caller_key" |
        grep --only-matching 'wxp_[^"]*'
}

clean_up() {
    # Without this, the shell reports each killed job.
    exec 2>/dev/null
    jobs -p | xargs --no-run-if-empty kill -KILL || true
    wait
    rm -rf "$work"
}

# ---- The loads ----
#
# Each `send_` function takes a server's URL and process id, sends requests, and prints the server's CPU microseconds
# per request. It fails unless every request succeeds. These variables describe the request, as in load.lua.

export TARGET='' BODY='' HEADER='' EXPECTED=''

send_requests() {
    SERVER_PID=$2 taskset -c "$load_cpu" wrk --threads 1 --connections "$connections" --duration 1 --timeout 10 \
        --script "$repository/deploy/scripts/benchmark/load.lua" "$1" |
        awk '$1 == "microseconds" { print $2 }'
}

# wrk resumes its TLS sessions, so full handshakes are left to curl.
send_with_handshakes() {
    local number
    for number in $(seq "$handshakes_per_round"); do
        if ((number > 1)); then
            echo next
        fi
        printf '%s\n' "url = $1$TARGET" no-sessionid 'cacert = cert.pem' 'noproxy = *' 'header = "Connection: close"'
        printf 'header = "traceparent: 00-%032x-%016x-01"\n' "$number" "$number"
    done >requests.curl

    measure_curl "$2" "$handshakes_per_round" --parallel-max 8 --config requests.curl
}

send_uploads() {
    measure_curl "$2" "$transfers" --parallel-max "$transfers" --request POST --upload-file file \
        "$1$TARGET&n=[1-$transfers]"
}

send_downloads() {
    measure_curl "$2" "$transfers" --parallel-max "$transfers" --output /dev/null \
        --write-out 'got %{size_download} bytes\n' "$1$TARGET&n=[1-$transfers]"
}

# measure_curl PID REQUESTS OPTION...: the options must make that many requests, and each must print EXPECTED.
measure_curl() {
    local server_pid=$1 requests=$2
    local before after successes
    shift 2

    before=$(cpu_ticks "$server_pid")
    fetch --parallel --parallel-immediate "$@" >answers.txt
    after=$(cpu_ticks "$server_pid")

    successes=$(grep --only-matching --fixed-strings "$EXPECTED" answers.txt | wc -l || true)
    ((successes == requests)) || fail 1 "only $successes of $requests requests succeeded"
    awk "BEGIN { print ($after - $before) * 1e6 / $(getconf CLK_TCK) / $requests }"
}

# cpu_ticks PID: the user and system time of all the process's threads so far.
cpu_ticks() {
    awk '{ print $14 + $15 }' "/proc/$1/stat"
}

# ---- The table ----

# print_row NAME OURS THEIRS RATIO MAX_RATIO
print_row() {
    local verdict=
    if awk "BEGIN { exit !($4 > $5) }"; then
        verdict='  MISSED'
    fi
    printf '%-42s %11.1f %11.1f %7.2f %7.1f%s\n' "$@" "$verdict"
}

# row KIND SCHEME REQUEST MAX_RATIO LOAD: measures both servers in turn, and prints the round with the median ratio.
# A machine's speed drifts, so only figures from the same round are compared.
row() {
    local name="$1 $2 $3" scheme=$2 max_ratio=$4 load=$5
    local ours theirs ratio
    if [[ ! $name =~ $row_filter ]]; then
        return
    fi

    for _ in $(seq "$rounds"); do
        ours=$("$load" "$(url wxkeeper "$scheme")" "${pid[wxkeeper $scheme]}")
        theirs=$("$load" "$(url nginx "$scheme")" "${pid[nginx $scheme]}")
        awk "BEGIN { print $ours / $theirs, $ours, $theirs }"
    done >rounds.txt

    read -r ratio ours theirs < <(sort --general-numeric-sort rounds.txt | sed -n "$((rounds / 2 + 1))p")
    print_row "$name" "$ours" "$theirs" "$ratio" "$max_ratio"
}

# ---- The rows ----

has_token='"access_token":"'
has_ticket='"ticket":"'

# kept_connection_rows SCHEME
kept_connection_rows() {
    local scheme=$1
    local max_ratio=2.5
    local bearer="Authorization: Bearer $reader_key"
    local login="grant_type=client_credential&appid=$appid"

    TARGET="/token?appid=$appid" HEADER=$bearer EXPECTED=$has_token \
        row kept "$scheme" /token "$max_ratio" send_requests

    TARGET="/ticket?appid=$appid&type=jsapi" HEADER=$bearer EXPECTED=$has_ticket \
        row kept "$scheme" /ticket "$max_ratio" send_requests

    TARGET="/cgi-bin/token?$login&secret=$reader_key" EXPECTED=$has_token \
        row kept "$scheme" /cgi-bin/token "$max_ratio" send_requests

    TARGET="/cgi-bin/token?$login&secret=$caller_key" EXPECTED=$has_token \
        row kept "$scheme" '/cgi-bin/token, for a pass' "$max_ratio" send_requests

    TARGET=/cgi-bin/stable_token EXPECTED=$has_token \
        BODY="{\"grant_type\":\"client_credential\",\"appid\":\"$appid\",\"secret\":\"$reader_key\"}" \
        row kept "$scheme" 'POST /cgi-bin/stable_token' "$max_ratio" send_requests

    TARGET="/cgi-bin/gettoken?corpid=$corpid&corpsecret=$reader_key" EXPECTED=$has_token \
        row kept "$scheme" /cgi-bin/gettoken "$max_ratio" send_requests

    TARGET="/cgi-bin/ticket/getticket?access_token=$token&type=jsapi" EXPECTED=$has_ticket \
        row kept "$scheme" /cgi-bin/ticket/getticket "$max_ratio" send_requests
}

new_connection_rows() {
    local target="/cgi-bin/token?grant_type=client_credential&appid=$appid&secret=$reader_key"

    TARGET=$target HEADER='Connection: close' EXPECTED=$has_token \
        row new http /cgi-bin/token 4 send_requests

    TARGET=$target EXPECTED=$has_token \
        row new https /cgi-bin/token 0.8 send_with_handshakes
}

# gateway_rows SCHEME
gateway_rows() {
    local message='{"touser":"o0123456789abcdefghijklmnopq","msgtype":"text","text":{"content":"Your order has shipped."}}'
    local pass
    pass=$(fetch_pass "$1")

    TARGET="/cgi-bin/message/custom/send?access_token=$pass" BODY=$message EXPECTED='"errcode":0' \
        row gateway "$1" 'instant upstream' 8 send_requests

    TARGET="/cgi-bin/message/template/send?access_token=$pass" BODY=$message EXPECTED='"errcode":0' connections=192 \
        row gateway "$1" 'slow upstream, 192 in flight' 9 send_requests
}

# median_call_milliseconds SERVER PASS: with a new TLS connection for each call, as PHP makes them.
median_call_milliseconds() {
    fetch --header 'Connection: close' --output /dev/null --write-out '%{time_total}\n' \
        "$(url "$1" https)/cgi-bin/menu/get?access_token=$2&n=[1-41]" |
        sort --general-numeric-sort |
        awk 'NR == 21 { printf "%.0f", $1 * 1000 }'
}

# print_limit TEXT VALUE LIMIT UNIT
print_limit() {
    local verdict=
    if (($2 > $3)); then
        verdict='  MISSED'
    fi
    echo "$1: $2 $4, aim $3 $4$verdict"
}

transfer_rows() {
    local pass through_gateway direct peak_megabytes
    pass=$(fetch_pass https)
    head --bytes "$file_size" /dev/urandom >file

    TARGET="/cgi-bin/media/upload?access_token=$pass" EXPECTED='"errcode":0' rounds=1 \
        row gateway https 'upload of 20 MB' 2 send_uploads

    TARGET="/cgi-bin/media/get?access_token=$pass" EXPECTED="got $file_size bytes" rounds=1 \
        row gateway https 'download of 20 MB' 2 send_downloads

    echo
    peak_megabytes=$(awk '/VmHWM/ { print int($2 / 1024) }' "/proc/${pid[wxkeeper https]}/status")
    print_limit "peak memory" "$peak_megabytes" 300 MB

    through_gateway=$(median_call_milliseconds wxkeeper "$pass")
    direct=$(median_call_milliseconds wechat "$pass")
    print_limit "delay that the gateway adds to a call" $((through_gateway - direct)) 10 ms
}

read_options "$@"
check_machine
if [[ -z $program ]]; then
    "$repository/deploy/scripts/build-release.sh"
    program=$repository/.build/release/wxkeeper
fi

umask 077
ulimit -n "$(ulimit -Hn)"
work=$(mktemp --directory --tmpdir=/var/tmp)
trap clean_up EXIT
cd "$work"

assign_ports
assign_processors
make_credentials
start_wechat
start_reference
start_wxkeeper http
start_wxkeeper https

printf '%-42s %11s %11s %7s %7s\n' 'CPU per request, in microseconds' wxkeeper nginx ratio aim
kept_connection_rows http
kept_connection_rows https
new_connection_rows
gateway_rows http
gateway_rows https
if ((transfers > 0)); then
    transfer_rows
fi
