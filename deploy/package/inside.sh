#!/usr/bin/env bash
# The life of the Debian package on a machine of its own, where systemd runs and Redis, HAProxy and curl are installed:
# inside.sh NEWER-PACKAGE. Called by deploy/package-test.sh. The package is installed, and nothing was started.
set -euo pipefail
newer=$1
file=/etc/wxkeeper/wxkeeper.yaml
begun=$SECONDS
ok() { printf '%3d s  %s\n' $((SECONDS - begun)) "$1"; }
fail() {
    echo "FAILED: $1" >&2
    journalctl --no-pager --unit wxkeeper --lines 40 >&2
    exit 1
}
# Waits for a command to succeed, ten seconds at most.
soon() { for _ in {1..100}; do "$@" >/dev/null 2>&1 && return; sleep 0.1; done; fail "$*"; }
said() { [[ $(journalctl --unit wxkeeper) == *"$1"* ]]; }
token() { curl --silent --fail --max-time 5 --user "$1:$(cat "/root/$1")" "http://127.0.0.1:$2/token?appid=wx1"; }

[[ $(systemctl is-enabled wxkeeper || true) == disabled ]] || fail 'it is not left to its owner to enable it'
[[ $(systemctl is-active wxkeeper || true) == inactive ]] || fail 'it was started unasked'
[[ $(stat --format '%U:%G %a' /etc/wxkeeper) == 'root:wxkeeper 750' ]] || fail 'others can read its folder'
! systemctl start wxkeeper || fail 'it starts before it is filled in'
said 'cluster.redis: found nothing' || fail 'the journal does not say what is missing'
ok 'installed; nothing runs before it is filled in, and the journal says what is missing'

mkdir /root/b
cp /usr/bin/wxkeeper /root/b/
systemd-run --quiet --unit wechat /root/b/wxkeeper simulate --listen 127.0.0.1:9100 --app wx1:simulated-appsecret

# What docs/install.md has one type, with all three nodes on this machine.
printf simulated-appsecret >/root/appsecret
typed=$SECONDS
wxkeeper init --appid wx1 --secret-file /root/appsecret --redis redis://127.0.0.1:6379 --listen 127.0.0.1:2131 --id a \
    /etc/wxkeeper >/dev/null || fail 'there is no first node'
echo 'wechat: { base-url: "http://127.0.0.1:9100" }' >>$file
systemctl start wxkeeper || fail 'what init writes does not start'
for node in b:2132 c:2133; do
    folder=/root/nodes/${node%:*}
    wxkeeper init --join /etc/wxkeeper --listen "127.0.0.1:${node#*:}" --id "${node%:*}" "$folder" >/dev/null ||
        fail 'no further node can join'
    systemd-run --quiet --unit "joined-${node%:*}" wxkeeper serve --config "$folder/wxkeeper.yaml"
done
for port in 2131 2132 2133; do
    soon wxkeeper token wx1 --url "http://127.0.0.1:$port" --key-file /etc/wxkeeper/shop.key
done
ok "a token from each of three nodes $((SECONDS - typed)) s after the first line of the guide"
systemctl stop joined-b joined-c wxkeeper
redis-cli flushall >/dev/null

# What stands around a node, besides Redis and WeChat: HAProxy and a second node, for the time when the first is away.
client() {
    wxkeeper keygen --json --id "$1" >/root/key.json
    sed -n 's/.*"key" *: *"\([^"]*\)".*/\1/p' /root/key.json >"/root/$1"
    printf '  - { id: %s, key: { sha256: %s }, apps: all }\n' "$1" \
        "$(sed -n 's/.*"sha256" *: *"\([^"]*\)".*/\1/p' /root/key.json)"
}
configuration() {
    cat <<YAML
cluster:
  redis: redis://127.0.0.1:6379
  secret: { file: "\${CREDENTIALS_DIRECTORY}/wxkeeper.secret" }
node: { id: $1, listen: "127.0.0.1:$2", drain: 3s }
wechat: { base-url: "http://127.0.0.1:9100" }
audit: { file: $3/audit.jsonl }
apps:
  - { appid: wx1, secret: { value: simulated-appsecret } }
clients:
YAML
}
shop=$(client shop)
mkdir -p /etc/credstore
head -c 24 /dev/urandom | base64 >/etc/credstore/wxkeeper.secret
chmod 600 /etc/credstore/wxkeeper.secret
{ configuration a 2131 /var/log/wxkeeper && echo "$shop"; } >$file
{ configuration b 2132 /root/b && echo "$shop"; } >/root/b/wxkeeper.yaml
systemd-run --quiet --unit b --setenv CREDENTIALS_DIRECTORY=/etc/credstore \
    /root/b/wxkeeper serve --config /root/b/wxkeeper.yaml
grep -v 'server c' /usr/share/doc/wxkeeper/deploy/haproxy/haproxy.cfg >/root/haproxy.cfg
systemd-run --quiet --unit balancer haproxy -W -f /root/haproxy.cfg
soon token shop 2132

systemctl enable --quiet --now wxkeeper || fail 'it does not start'
token shop 2131 >/dev/null || fail 'it was called ready and has no token'
ok 'started: ready when it has a token, the secret comes from systemd'

client news >>$file
systemctl reload wxkeeper || fail 'it is not reloaded'
token news 2131 >/dev/null || fail 'the new client is not known after the reload'
echo 'mistake: 1' >>$file
! systemctl reload wxkeeper 2>/dev/null || fail 'a mistake is not told'
sed -i '/^mistake/d' $file
token shop 2131 >/dev/null || fail 'a mistake in the file has harmed the node'
ok 'reloaded: a new client is known at once, a mistake is refused and harms nobody'

holds() { [[ $(redis-cli hget 'wxkeeper:{default}:lease' node) == "$1" ]]; }
systemctl restart b
soon holds a
soon token shop 2132
killed=$(date +%s%3N)
kill -KILL "$(systemctl show --property MainPID --value wxkeeper)"
soon holds b
took=$(($(date +%s%3N) - killed))
((took < 2000)) || fail "the lease was not released: it took $took ms"
soon token shop 2131
ok "killed: another node led after $took ms, and systemd has started the node again"

mkdir /run/systemd/system/wxkeeper.service.d
printf '[Service]\nWatchdogSec=2s\n' >/run/systemd/system/wxkeeper.service.d/watchdog.conf
systemctl daemon-reload && systemctl restart wxkeeper
kill -STOP "$(systemctl show --property MainPID --value wxkeeper)"
soon token shop 2131
said 'Watchdog timeout' || fail 'the watchdog has not seen that the node stands still'
rm -r /run/systemd/system/wxkeeper.service.d && systemctl daemon-reload && systemctl restart wxkeeper
ok 'frozen: the watchdog has had the service started again'

# Two seconds, so that HAProxy knows both nodes.
sleep 2
(
    reads=0 failed=0
    while [[ ! -e /root/enough ]]; do
        token shop 2130 >/dev/null || failed=$((failed + 1))
        reads=$((reads + 1))
    done
    echo "$failed of $reads" >/root/reads
) &
before=$(systemctl show --property MainPID --value wxkeeper)
dpkg --install "$newer" >/dev/null || fail 'the newer package is not installed'
[[ $(systemctl show --property MainPID --value wxkeeper) != "$before" ]] || fail 'the old program still runs'
token shop 2131 >/dev/null || fail 'it does not serve after the upgrade'
touch /root/enough && wait
[[ $(cat /root/reads) == '0 of '* ]] || fail "reads failed during the upgrade: $(cat /root/reads)"
ok "upgraded while it served: $(cat /root/reads) reads failed"

dpkg --remove wxkeeper >/dev/null
[[ $(systemctl is-active wxkeeper || true) == inactive ]] || fail 'it still runs'
[[ -e $file ]] || fail 'its configuration is gone'
dpkg --purge wxkeeper >/dev/null
left=$(find / -xdev -name '*wxkeeper*' -not -path '/root/*' -not -path '/packages/*' -not -path '/var/lib/dpkg/*' \
    -not -path '/etc/credstore/*' -not -path '/var/cache/*')
[[ -z $left ]] || fail "purging leaves $left"
! getent passwd wxkeeper || fail 'purging leaves its user'
ok 'removed and purged: nothing is left'
