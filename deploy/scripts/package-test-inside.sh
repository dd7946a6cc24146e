#!/usr/bin/env bash
# The part of deploy/scripts/package-test.sh that runs in the container, where /package.deb has just been installed.
set -euo pipefail
trap 'journalctl --no-pager --unit wxkeeper --unit image --lines 40; echo "failed at line $LINENO"' ERR
file=/etc/wxkeeper/wxkeeper.yaml
soon() { for _ in {1..200}; do "$@" >/dev/null 2>&1 && return; sleep 0.1; done; return 1; }
fails() { ! "$@" >/dev/null 2>&1; }
token() { wxkeeper token --key-file /etc/wxkeeper/app.key "$@" >/dev/null; }
pid() { systemctl show --property MainPID --value wxkeeper; }
leads() { [[ $(redis-cli hget 'wxkeeper:{prod}:lease' node) == "$1" ]]; }

# HAProxy stands in for WeChat, and the long lease shows that it is `wxkeeper release` that frees it.
cat >>/etc/haproxy/haproxy.cfg <<'HAPROXY'
frontend wechat
    bind 127.0.0.1:9100
    http-request return content-type application/json string '{"access_token":"a-made-up-token-for-tests","expires_in":7200}'
HAPROXY
systemctl restart haproxy

echo 'installing starts nothing, and init is all the setup it needs'
fails systemctl is-active wxkeeper
printf %032d 0 | wxkeeper init /etc/wxkeeper --appid wx1 --secret-file - --redis redis://127.0.0.1 --id a >/dev/null
echo 'wechat: { base-url: "http://127.0.0.1:9100" }' >>$file
sed -i '/^cluster:/a\  lease: { ttl: 10s }' $file
chown root /etc/wxkeeper/appsecret
fails wxkeeper check --config $file
chown wxkeeper /etc/wxkeeper/appsecret
systemctl enable --quiet --now wxkeeper
soon token

echo "a second node joins from the image's files, read-only and without root"
/image-tree.sh /package.deb /image
wxkeeper init /image/node --join /etc/wxkeeper --listen 127.0.0.1:2131 --id b >/dev/null
chown -R nobody /image/node
systemd-run --quiet --unit image --uid nobody -p RootDirectory=/image -p MountAPIVFS=yes -p ProtectSystem=strict \
    /usr/bin/wxkeeper serve --config /node/wxkeeper.yaml
soon token --url http://127.0.0.1:2131

echo 'a reload with a mistake fails, and the node keeps serving'
echo 'mistake: 1' >>$file
fails systemctl reload wxkeeper
sed -i '$d' $file
systemctl reload wxkeeper
token

echo 'a secret that only root can read fails the check and the reload, and an upgrade leaves the node running'
chown root /etc/wxkeeper/appsecret
before=$(pid)
fails wxkeeper check --config $file
fails wxkeeper reload --config $file
fails systemctl reload wxkeeper
[[ $(wxkeeper status --key-file /etc/wxkeeper/admin.key) == *'reload failed'* ]]
dpkg --install /package.deb >/dev/null 2>&1
[[ $(pid) == "$before" ]]
chown wxkeeper /etc/wxkeeper/appsecret
wxkeeper reload --config $file >/dev/null
fails setpriv --reuid nobody wxkeeper reload --config $file

echo 'after a crash the lease is released and the node restarts'
leads a
SECONDS=0
kill -KILL "$(pid)"
soon leads b
((SECONDS < 5))
soon token

echo "systemd's credentials are still there after a reload"
install -D -m 600 /etc/wxkeeper/app.key /etc/credstore/wxkeeper.secret
sed -i '0,/key: { sha256: .*/s##key: { file: "${CREDENTIALS_DIRECTORY}/wxkeeper.secret" }#' $file
systemctl restart wxkeeper
systemctl reload wxkeeper
systemctl reload wxkeeper
soon token

echo 'an upgrade restarts the node'
printf '[Service]\nWatchdogSec=3s\n' | install -D -m 644 /dev/stdin /run/systemd/system/wxkeeper.service.d/test.conf
before=$(pid)
dpkg --install /package.deb >/dev/null
[[ $(pid) != "$before" ]]

echo 'the watchdog restarts a frozen node'
kill -STOP "$(pid)"
soon token

echo 'purging leaves nothing'
dpkg --purge wxkeeper >/dev/null
fails systemctl is-active wxkeeper
fails getent passwd wxkeeper
[[ ! -e /etc/wxkeeper && ! -e /var/lib/wxkeeper ]]
echo passed
