# Each node gets its name and its address from Kubernetes (statefulset.yaml).
cluster:
  name: prod
  redis: redis://redis:6379
  secret: { file: /run/secrets/wxkeeper/cluster-secret }
node:
  listen: 0.0.0.0:2130
  public: 0.0.0.0:2180          # serves only callbacks, behind the Service wxkeeper-public
  plaintext: true               # terminate TLS at the Ingress, or set tls: { certificate: …, key: … }
apps:
  - appid: wx0123456789abcdef
    secret: { file: /run/secrets/wxkeeper/appsecret }
clients:                        # wxkeeper keygen --id shop
  - id: admin                   # adds apps and clients, in the console or with `wxkeeper client add`
    key: { file: /run/secrets/wxkeeper/admin-key }
    apps: all
    can: [admin]
  - id: prometheus
    key: { file: /run/secrets/wxkeeper/metrics-key }
    apps: []
    can: [observe]
