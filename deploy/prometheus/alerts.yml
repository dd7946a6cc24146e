# What a person should know of a wxkeeper cluster, for Prometheus: a file of rule_files.
#
# `critical` wakes somebody: callers have no token, or will have none soon. `warning` is for the next working day. Each
# alert has its section in docs/operating.md, which `runbook` names. All nodes of a cluster belong to one job.
groups:
  - name: wxkeeper
    rules:
      - alert: WxkeeperSilent
        # Clusters are known by what is scraped under such a name, others by what they told within six hours; and if
        # there is none at all, that is told.
        expr: >-
          (group by (namespace, job) (up{job=~"wxkeeper.*"} or last_over_time(wxkeeper_ready[6h]))
            unless group by (namespace, job) (wxkeeper_ready))
          or absent(up{job=~"wxkeeper.*"} or last_over_time(wxkeeper_ready[6h]))
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node tells its figures
          description: >-
            All nodes are down, or Prometheus does not reach them, or its key is refused (401, 403). Ask one of them:
            wxkeeper health --url URL.
          runbook: docs/operating.md#silent

      - alert: WxkeeperNoLeader
        # The leader may be there, and only Prometheus does not reach it: so another node must miss it too.
        expr: >-
          sum by (namespace, job) (wxkeeper_leader) == 0
          and max by (namespace, job) (wxkeeper_alarms{kind="no-leader"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Nobody leads
          description: >-
            Redis answers, but tokens are served from memory, and none is fetched. Read each node's log.
          runbook: docs/operating.md#no-leader

      - alert: WxkeeperNoToken
        # Of apps the leader alone speaks. Where nobody leads, it counts what even the best of the nodes has not.
        expr: >-
          sum by (namespace, job) (wxkeeper_alarms{kind="no-token"}) > 0
          or (
            min by (namespace, job) (sum by (namespace, job, instance) (wxkeeper_credentials{condition="missing"})) > 0
            unless max by (namespace, job) (wxkeeper_leader) > 0)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Tokens or tickets that are missing: {{ $value }}'
          description: >-
            Their callers get 503. The last error says why: wxkeeper status. The first of them:
            {{ range printf "topk(5, max by (app) (wxkeeper_credential_left_seconds{namespace=%q,job=%q} == 0) + 1)" $labels.namespace $labels.job | query }}{{ .Labels.app }} {{ end }}
          runbook: docs/operating.md#no-token

      - alert: WxkeeperTokenEnding
        # A classic token is replaced at half its life, a stable one five minutes before its end, when WeChat first allows it.
        expr: >-
          min by (namespace, job, line) (
            wxkeeper_credential_least_left_seconds{line="classic"} < 900
            or wxkeeper_credential_least_left_seconds{line="stable"} < 200)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'A token ends in {{ humanizeDuration $value }} and was not replaced'
          description: >-
            It should have been replaced long ago. When it ends its callers get 503. Who leads, and what does WeChat say:
            wxkeeper status.
          runbook: docs/operating.md#token-ending

      - alert: WxkeeperCredentialsRefused
        expr: sum by (namespace, job) (wxkeeper_alarms{kind="stopped"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'Apps of which WeChat refuses what is configured: {{ $value }}'
          description: >-
            Appid or AppSecret is wrong, or was reset at WeChat. It is asked once an hour until the configuration changes:
            put the new secret in, and reload. The apps with WeChat's codes:
            {{ range printf "topk(5, max by (app) (wxkeeper_credential_errcode{namespace=%q,job=%q} > 0))" $labels.namespace $labels.job | query }}{{ .Labels.app }} ({{ .Value }}) {{ end }}
          runbook: docs/operating.md#credentials-refused

      - alert: WxkeeperRedisUnreachable
        expr: sum by (namespace, job) (wxkeeper_alarms{kind="redis-unreachable"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Nodes that Redis does not answer: {{ $value }}'
          description: >-
            They serve tokens from memory. If no node reaches it none is fetched either: there is time until the tokens end.
          runbook: docs/operating.md#redis-unreachable

      - alert: WxkeeperRedisRefusing
        expr: sum by (namespace, job) (wxkeeper_alarms{kind="redis-refusing"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'Nodes that Redis answers with an error: {{ $value }}'
          description: >-
            It is full, read-only, or the user lacks a right. wxkeeper status says which, and what to do.
          runbook: docs/operating.md#redis-refusing

      - alert: WxkeeperRedisForeign
        expr: sum by (namespace, job) (wxkeeper_alarms{kind="redis-foreign"}) > 0
        labels: { severity: critical }
        annotations:
          summary: In Redis stands what no node of this cluster has written
          description: >-
            It is not believed. Is there another cluster of this cluster.name, or a node with another cluster.secret? If not,
            somebody else can write to Redis: change its password.
          runbook: docs/operating.md#redis-foreign

      - alert: WxkeeperStalePublication
        expr: sum by (namespace, job) (increase(wxkeeper_stale_publications_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: A token came too late and was refused
          description: >-
            Two calls to WeChat may have crossed, so the leader fetches another token. Was a machine frozen, or did Redis
            lose data?
          runbook: docs/operating.md#stale-publication

      - alert: WxkeeperLeaseUnstable
        expr: >-
          max by (namespace, job) (changes(wxkeeper_epoch[10m])) > 3
          or sum by (namespace, job) (increase(wxkeeper_lease_lapses_total[10m])) > 3
        labels: { severity: warning }
        annotations:
          summary: The leader changes again and again, or its lease lapses
          description: >-
            Renewals come too late: Redis or the network is slow, or the nodes have too little processor time. Why each change
            came: wxkeeper history.
          runbook: docs/operating.md#lease-unstable

      - alert: WxkeeperCallsFailing
        expr: sum by (namespace, job) (wxkeeper_alarms{kind="failing"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Apps for which WeChat gives no new token: {{ $value }}'
          description: >-
            The tokens there are live on, and it is tried again. The apps with WeChat's codes (-1: it is not reached):
            {{ range printf "topk(5, max by (app) (wxkeeper_credential_errcode{namespace=%q,job=%q} != 0))" $labels.namespace $labels.job | query }}{{ .Labels.app }} ({{ .Value }}) {{ end }}
          runbook: docs/operating.md#calls-failing

      - alert: WxkeeperExternalRotation
        expr: sum by (namespace, job) (wxkeeper_alarms{kind="external-rotation"}) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Apps whose token ended early: {{ $value }}'
          description: >-
            Another program fetches tokens or sent force_refresh, perhaps one of our own nodes with another Redis (address
            or database number). Or WeCom ended the token early, or Redis was restored from an old copy. Check that all
            nodes have the same cluster.redis, and make other programs get the token from wxkeeper. The apps:
            {{ range printf "topk(5, max by (app) (wxkeeper_credential_external_rotations{namespace=%q,job=%q} > 0))" $labels.namespace $labels.job | query }}{{ .Labels.app }} {{ end }}
          runbook: docs/operating.md#external-rotation

      - alert: WxkeeperNodeMissing
        expr: sum by (namespace, job) (wxkeeper_alarms{kind="node-missing"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Nodes are missing
          description: >-
            Fewer can take over. wxkeeper status names them. A node that vanished without shutting down stays listed
            for a day.
          runbook: docs/operating.md#node-missing

      - alert: WxkeeperNodeNotReady
        expr: wxkeeper_ready == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The node at {{ $labels.instance }} is not ready'
          description: >-
            It runs, but load balancers send it nobody. The reasons stand in its answer: wxkeeper health --url URL.
          runbook: docs/operating.md#node-not-ready

      - alert: WxkeeperAppsDiffer
        expr: sum by (namespace, job) (wxkeeper_alarms{kind="apps-differ"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The nodes keep different apps
          description: >-
            Nobody fetches what the leader does not keep. Give all nodes the same list, and reload; wxkeeper status names the
            nodes.
          runbook: docs/operating.md#apps-differ

      - alert: WxkeeperNameContested
        expr: sum by (namespace, job) (wxkeeper_alarms{kind="name-contested"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Two processes have the same name
          description: >-
            Both keep running, but the list of nodes shows only one. Give every node its own node.id.
          runbook: docs/operating.md#name-contested

      - alert: WxkeeperCertificateEnding
        expr: min by (namespace, job) (wxkeeper_certificate_left_seconds) < 7 * 86400
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The certificate that callers are shown ends within a week
          description: >-
            Afterwards callers that look at it refuse the nodes. Replace the files of node.tls and have them read: SIGHUP.
          runbook: docs/operating.md#certificate-ending

      - alert: WxkeeperAuditLost
        expr: sum by (namespace, job) (increase(wxkeeper_audit_lost_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: Lines of the audit are lost
          description: >-
            The disk is full or too slow, or the file may not be written. What operators ask is refused until it can.
          runbook: docs/operating.md#audit-lost
