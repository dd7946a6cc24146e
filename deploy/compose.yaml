# Three nodes, Redis and HAProxy on one machine, for one app. It calls the real WeChat. Create deploy/.env (mode 600):
#
#   WXKEEPER_APPID=wx0123456789abcdef
#   WXKEEPER_APPSECRET=…
#   WXKEEPER_CLUSTER_SECRET=…    # openssl rand -hex 32
#   WXKEEPER_CLIENT_KEY=…        # openssl rand -hex 32; for your programs
#   WXKEEPER_ADMIN_KEY=…         # openssl rand -hex 32; for you, at http://127.0.0.1:2130/
#
#   docker build --file deploy/docker/Dockerfile --tag wxkeeper:1.0.0-rc.1 .
#   docker compose --file deploy/compose.yaml up --detach --wait
#   curl -H 'Authorization: Bearer CLIENT_KEY' http://127.0.0.1:2130/token
#
# Add more apps and clients in the console, or mount a configuration file: docs/reference/configuration.md. Each node
# keeps a copy of what you add, and its undelivered callbacks, in a volume, so `down --volumes` deletes them
# permanently.
name: wxkeeper

x-node: &node
  image: wxkeeper:1.0.0-rc.1
  # This image is not published to any registry.
  pull_policy: never
  depends_on: { redis: { condition: service_healthy } }
  restart: unless-stopped
  # Longer than node.drain and a call to WeChat together.
  stop_grace_period: 90s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  ulimits: { nofile: 65536 }

x-settings: &settings
  WXKEEPER_REDIS: redis://redis:6379
  WXKEEPER_CLUSTER_SECRET: ${WXKEEPER_CLUSTER_SECRET:?set it in deploy/.env}
  WXKEEPER_APPID: ${WXKEEPER_APPID:?set it in deploy/.env}
  WXKEEPER_APPSECRET: ${WXKEEPER_APPSECRET:?set it in deploy/.env}
  WXKEEPER_CLIENT_KEY: ${WXKEEPER_CLIENT_KEY:?set it in deploy/.env}
  WXKEEPER_ADMIN_KEY: ${WXKEEPER_ADMIN_KEY:?set it in deploy/.env}
  WXKEEPER_LISTEN: 0.0.0.0:2130
  WXKEEPER_PUBLIC: 0.0.0.0:2180
  WXKEEPER_PLAINTEXT: "true"

# A new volume at /var/lib/wxkeeper, the image's node.state, belongs to the image's user as that folder does.
# The gateway buffers large uploads in /var/tmp.
services:
  a:
    <<: *node
    environment: { <<: *settings, WXKEEPER_NODE_ID: a, WXKEEPER_ADVERTISE: "http://10.213.0.11:2130" }
    volumes: ["state-a:/var/lib/wxkeeper", /var/tmp]
    networks: { default: { ipv4_address: 10.213.0.11 } }
  b:
    <<: *node
    environment: { <<: *settings, WXKEEPER_NODE_ID: b, WXKEEPER_ADVERTISE: "http://10.213.0.12:2130" }
    volumes: ["state-b:/var/lib/wxkeeper", /var/tmp]
    networks: { default: { ipv4_address: 10.213.0.12 } }
  c:
    <<: *node
    environment: { <<: *settings, WXKEEPER_NODE_ID: c, WXKEEPER_ADVERTISE: "http://10.213.0.13:2130" }
    volumes: ["state-c:/var/lib/wxkeeper", /var/tmp]
    networks: { default: { ipv4_address: 10.213.0.13 } }

  redis:
    image: redis:7.2-bookworm
    command: [redis-server, --appendonly, "yes", --maxmemory-policy, noeviction]
    restart: unless-stopped
    healthcheck: { test: [CMD, redis-cli, ping], interval: 1s, timeout: 2s, retries: 30 }
    volumes: ["redis:/data"]

  balancer:
    image: haproxy:2.8-bookworm
    depends_on: [a, b, c]
    restart: unless-stopped
    # The standard configuration, rewritten for this network's addresses and with the public port enabled.
    command:
      - sh
      - -c
      - |
        sed 's/ 10.0.0.1/ 10.213.0.1/; s/PUBLIC_PORT 0/PUBLIC_PORT 2180/' /haproxy.cfg >/tmp/haproxy.cfg
        sed -i 's/bind 127.0.0.1:/bind :/; s/bind :80/bind :2180/' /tmp/haproxy.cfg
        exec haproxy -W -db -f /tmp/haproxy.cfg
    volumes: ["./haproxy/haproxy.cfg:/haproxy.cfg:ro"]
    ports:
      - "127.0.0.1:2130:2130"
      # The public port serves only callbacks. To let WeChat reach it, change this to "80:2180".
      - "127.0.0.1:2180:2180"

volumes: { state-a: {}, state-b: {}, state-c: {}, redis: {} }

# Fixed addresses, because HAProxy resolves names only once.
networks: { default: { ipam: { config: [{ subnet: 10.213.0.0/24 }] } } }
