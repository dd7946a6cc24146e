/// The words for every `Trouble`: in `errmsg`, on the status page, in alarms, in the history and in the log.
///
/// A row has three lines: the code with its severity (`info` if left out), then English, then Chinese. Each language says
/// `what happened | what to do`. `{name}` is an argument, and `<…>` is dropped if an argument inside it is missing.
/// The advice starts with the first thing to do, which the status page prints in bold up to the first `;` or `。`.
/// `halts` before the severity adds the row `renewal-halted` to the advice.
let messageTable = """
    # Apps and nodes
    no-token critical
      no valid {token}<: {cause}> | getting one takes a few seconds, or up to a minute if the last one ended early; if this lasts, check the leader's log
      没有可用的 {token}<：{cause}> | 通常几秒内就能获取到，token 提前失效时最多等一分钟；如果一直没有，请查看 leader 的日志
    failing warning
      cannot renew the {token}: {cause}
      {token} 刷新失败：{cause}
    external-rotation warning
      the token ended early, probably because another program fetches tokens for this app | search your code for this appid, and switch that program to wxkeeper; also check that all nodes have the same cluster.redis, database number included; ignore this alarm if the AppSecret was just reset
      token 提前失效，可能有其他程序也在获取这个应用的 token | 请在代码里搜索这个 appid，把直接向微信获取 token 的程序改为接入 wxkeeper。各节点的 cluster.redis（含 db 编号）不一致时也会互相顶掉，请一并检查。如果刚重置过 AppSecret，本条告警可以忽略
    external-rotation.single warning
      the token ended early, probably because another program fetches tokens for this app | search your code for this appid, and switch that program to wxkeeper; ignore this alarm if the AppSecret was just reset
      token 提前失效，可能有其他程序也在获取这个应用的 token | 请在代码里搜索这个 appid，把直接向微信获取 token 的程序改为接入 wxkeeper。如果刚重置过 AppSecret，本条告警可以忽略
    no-leader critical
      there is no leader, so tokens are not being renewed | if this lasts more than ten seconds, check each node's log
      当前没有 leader，token 暂时无法刷新 | 如果超过 10 秒仍未恢复，请查看各节点的日志
    node-missing warning
      node {node} has been missing for {time} | start wxkeeper there; if it is running, check its network and its cluster.redis
      节点 {node} 已失联 {time} | 如果进程已退出，请重新启动；如果仍在运行，请检查该节点的网络和 cluster.redis 配置
    name-contested warning
      another node, at {address}, has the same name as this one | give each node its own node.id
      {address} 上的节点与本节点重名 | 请为每个节点设置不同的 node.id
    apps-differ warning
      app {name} is configured on node {node}, but not on {other} | give all nodes the same apps, then reload (systemctl reload wxkeeper); only the leader's apps are renewed
      节点 {node} 配置了应用 {name}，节点 {other} 没有 | 请统一各节点的 apps，然后重新加载（systemctl reload wxkeeper）。只有 leader 上配置了的应用才会刷新 token
    apps-differ.secret warning
      app {name} has a different AppSecret on node {node} than on {other} | put the current AppSecret on every node, then reload (systemctl reload wxkeeper)
      应用 {name} 的 AppSecret 在节点 {node} 和 {other} 上不一致 | 请在所有节点上填写最新的 AppSecret，然后重新加载（systemctl reload wxkeeper）
    apps-differ.settings warning
      app {name} has different settings on node {node} than on {other} | make its entry under apps the same on every node, then reload (systemctl reload wxkeeper)
      应用 {name} 的配置在节点 {node} 和 {other} 上不一致 | 请统一各节点 apps 中该应用的配置，然后重新加载（systemctl reload wxkeeper）
    clients-differ warning
      client {name} is configured on node {node}, but not on {other} | give all nodes the same clients, then reload (systemctl reload wxkeeper); a removed client's key works as long as any node lists it
      节点 {node} 配置了客户端 {name}，节点 {other} 没有 | 请统一各节点的 clients，然后重新加载（systemctl reload wxkeeper）。只要还有节点没删除该客户端，它的密钥就仍然有效
    clients-differ.keys warning
      client {name} has different keys on node {node} than on {other} | give it the same keys on every node, then reload (systemctl reload wxkeeper); an old key works as long as any node lists it
      客户端 {name} 的密钥在节点 {node} 和 {other} 上不一致 | 请在所有节点上配置相同的密钥，然后重新加载（systemctl reload wxkeeper）。只要还有节点保留旧密钥，旧密钥就仍然有效
    clients-differ.rights warning
      client {name} has different rights on node {node} than on {other} | give it the same can, apps, calls and from on every node, then reload (systemctl reload wxkeeper)
      客户端 {name} 的权限在节点 {node} 和 {other} 上不一致 | 请统一各节点上该客户端的 can、apps、calls 和 from，然后重新加载（systemctl reload wxkeeper）
    clients-differ.limits warning
      client {name} has different limits on node {node} than on {other} | give it the same limits on every node, then reload (systemctl reload wxkeeper)
      客户端 {name} 的限流配置在节点 {node} 和 {other} 上不一致 | 请统一各节点上该客户端的 limits，然后重新加载（systemctl reload wxkeeper）
    other-account
      the only one known was fetched with another corpid, secret or base-url | give the app the same settings on every node, then reload (systemctl reload wxkeeper)
      现有的是用另一组 corpid、secret 或 base-url 获取的 | 请统一各节点上该应用的配置，然后重新加载（systemctl reload wxkeeper）
    more-differences warning
      the nodes' configurations have further differences ({count}) | copy apps and clients from one node to all the others, then reload (systemctl reload wxkeeper)
      各节点的配置另有 {count} 处不一致 | 请以一个节点为准，把 apps 和 clients 复制到其他节点，然后重新加载（systemctl reload wxkeeper）
    nodes-differ warning
      node {node} has different apps or clients than {other}, and cannot reach it to compare them | compare their configuration files; also check node.advertise and the firewall between the nodes
      节点 {node} 和 {other} 的应用或客户端配置不一致，且节点之间无法连通，查不出具体差异 | 请比对各节点的配置文件。另请检查 node.advertise 和节点之间的防火墙
    not-ready.draining warning
      this node is shutting down
      本节点正在停止
    not-ready.stuck critical
      this node's main loop is stuck | save its log and restart it
      本节点的主循环已卡住 | 请保存日志后重启
    not-ready.starting warning
      this node has not loaded the stored tokens yet | if this lasts, run wxkeeper check --live
      本节点还没有加载已保存的 token | 如果长时间未恢复，请运行 wxkeeper check --live
    not-ready.appsNotAskedYet warning
      the first tokens are still being fetched | wait a few seconds
      正在首次获取 token | 请稍等几秒
    not-ready.noValidToken critical
      no app has a valid token | the status page shows the reason for each app
      所有应用都没有可用的 token | 具体原因见状态页
    not-ready.outOfStep critical
      this node is cut off from the cluster and cannot confirm that its tokens work | restore its connection to Redis
      本节点已脱离集群，无法确认 token 是否有效 | 请恢复它与 Redis 的连接
    app-removed
      the app is no longer configured
      该应用已从配置中移除
    forward-failed warning
      cannot ask node {node} at {address} for a token: {error} | if that node is running, check its node.advertise and the firewall
      向节点 {node}（{address}）请求 token 失败：{error} | 如果该节点仍在运行，请检查它的 node.advertise 和防火墙
    webhook-failed warning
      cannot send alarms: {error} | check alarms.webhook, alarms.format, alarms.secret and the robot's security settings
      告警发送失败：{error} | 请检查 alarms.webhook、alarms.format、alarms.secret 和机器人的安全设置

    # Alarm messages
    alarm.title
      wxkeeper: <cluster {cluster}, >reported by node {node}
      wxkeeper 通知（<集群 {cluster}，>由节点 {node} 上报）
    alarm.raised
      [ALARM] <{apps}: >{cause}
      【告警】<{apps} >{cause}
    alarm.lasting
      [ONGOING] <{apps}: >{cause}
      【仍未恢复】<{apps} >{cause}
    alarm.cleared
      [RESOLVED] <{apps}: >no longer the case: {cause}
      【已恢复】原告警：<{apps} >{cause}
    alarm.advice
      What to do:
      处理方法：
    alarm.apps
      {apps} ({count} in all)
      {apps} 等 {count} 个应用
    alarm.more
      {count} more on the status page
      另有 {count} 条，详见状态页

    # Events
    reloaded
      reloaded the configuration; apps: {apps}, clients: {clients}
      已重新加载配置：{apps} 个应用，{clients} 个客户端
    needs-restart warning
      the changes in {sections} are not applied yet | restart the node
      {sections} 的修改尚未生效 | 请重启节点
    took-lease
      took the lease
      成为 leader
    lease-expired
      the previous leader< ({node})> did not renew the lease
      原 leader< {node}> 续约超时
    lease-released
      the previous leader< ({node})> released the lease
      原 leader< {node}> 主动让出
    resigned
      released the lease
      主动让出 leader
    cause.leaving
      the node is shutting down
      节点正常停止
    cause.step-down
      an operator asked
      手动切换 leader
    cause.cannotReachWeChat
      the node cannot reach WeChat, or its address is refused
      该节点调用微信接口失败
    cause.secretRefused
      WeChat refuses its AppSecret, and another node has a different one
      该节点的 AppSecret 被微信拒绝，而其他节点配置的 AppSecret 不同
    lost-lease warning
      lost the lease
      租约已失效，不再是 leader
    follows
      follows {node} at {address}
      当前 leader 是 {node}（{address}）
    fetched
      fetched a new {token}, valid for {life}
      获取 {token} 成功，有效期 {life}
    fetch-failed warning
      got no {token}, next attempt in {wait}: {cause}
      获取 {token} 失败，{wait}后重试：{cause}
    stored-late warning
      a token arrived too late to be stored, so another will be fetched
      微信响应过慢，token 未能保存，将重新获取
    found-dead warning
      WeChat no longer accepts a token that was in doubt | if it is not replaced within a minute, check that Redis evicts no keys and that nobody else writes to ours
      经核实，该 token 已失效 | 如果一分钟内没有换新，请检查 Redis 是否在淘汰键，以及是否有其他程序改写了 wxkeeper 的键
    restored
      wrote back a {token} that storage had lost
      已补写存储中丢失的 {token}
    ordered-refresh
      {client} ordered a refresh
      {client} 发起了手动刷新
    ordered-step-down
      {client} ordered a step-down
      {client} 发起了 leader 切换
    cause.missing
      there was none
      无可用 token 时触发
    cause.due
      renewal was due
      定时刷新
    cause.doubt
      the previous one was in doubt
      无法确认原 token 是否有效
    cause.dead
      the previous one ended early
      原 token 提前失效
    cause.reported
      the previous one was reported as invalid
      原 token 被上报为失效
    cause.ordered
      an operator asked
      手动刷新
    cause.watch
      routine check
      定时校验 token
    cause.reconcile
      confirming what was fetched without Redis
      核对 Redis 故障期间获取的 token

    # Storage
    late-announcement warning
      storage did not record the call in time, so WeChat was not asked | run wxkeeper check --live
      写入存储超时，本次没有请求微信 | 请运行 wxkeeper check --live
    store-recovered
      storage works again
      存储已恢复
    history-unwritten warning
      cannot write the history yet: {cause}
      历史记录暂时无法写入：{cause}
    mirror-unwritten warning
      cannot write every key under apps[].publish: {cause}
      apps[].publish 中有 key 写入失败：{cause}
    disk-slow critical
      the state file cannot be accessed in time | check the machine's load and the disk of node.state
      读写状态文件超时 | 请检查机器负载和 node.state 所在的磁盘
    disk-full critical
      cannot write {path}: the disk is full | free some space
      磁盘已满，无法写入 {path} | 请清理磁盘
    state-unusable critical
      cannot read or write {path} | check its permissions, or set node.state (WXKEEPER_STATE) to another folder
      无法读写 {path} | 请检查权限，或把 node.state（WXKEEPER_STATE）改为其他目录
    state-locked critical
      another process is using {path} | stop it, or give this node its own node.state (WXKEEPER_STATE)
      {path} 已被其他进程占用 | 请停止该进程，或为本节点另设 node.state（WXKEEPER_STATE）
    state-damaged warning
      the state file in {path} is damaged or sealed with another secret; starting without tokens
      {path} 中的状态文件已损坏或密钥不匹配，将重新获取 token
    renewal-halted
      until this is fixed, classic tokens are not renewed; other tokens and tickets still are
      故障期间只有 api: classic 的应用暂停刷新，其他应用的 token 和 ticket 照常刷新
    classic-expiring critical
      the classic token ends in {time}, and cannot be renewed without Redis | bring Redis back before then, and do not restart wxkeeper meanwhile; a node that restarts has no classic token; if Redis will take longer, switch the app to api: stable and reload every node
      普通版 token 还有 {time}过期，Redis 恢复前无法刷新 | 请在过期前恢复 Redis，在此之前不要重启 wxkeeper。节点重启后会丢失普通版 token。来不及恢复时，可把该应用改为 api: stable 并重新加载所有节点
    classic-needs-redis
      a classic token cannot be fetched without Redis | bring Redis back, or switch the app to api: stable and reload every node (systemctl reload wxkeeper)
      Redis 恢复前无法获取普通版 token | 请恢复 Redis，或把该应用改为 api: stable 并重新加载所有节点（systemctl reload wxkeeper）
    redis-connected
      connected to Redis at {address}
      已连接 Redis {address}
    redis-unreachable halts critical
      Redis is unreachable< ({cause})> | bring Redis back; check its process and the network
      连不上 Redis<（{cause}）> | 请尽快恢复 Redis。重点检查 Redis 进程和网络
    redis-replaced warning
      Redis was restarted, emptied or replaced; lost tokens will be restored | if this keeps happening, set maxmemory-policy noeviction
      Redis 发生了重启、清空或切换，丢失的 token 会自动补写 | 如果反复出现，请把 maxmemory-policy 设为 noeviction
    redis-foreign warning
      Redis holds data that no node of this cluster wrote | check that all nodes with this cluster.name have the same cluster.secret; if so, change the Redis password
      Redis 中存在非本集群写入的数据 | 请确认 cluster.name 相同的节点都使用同一个 cluster.secret；如果确认无误，请更换 Redis 密码
    redis-evicts warning
      Redis may evict our keys under maxmemory-policy {policy} | set maxmemory-policy noeviction
      Redis 的淘汰策略是 {policy}，token 可能被淘汰 | 请把 maxmemory-policy 设为 noeviction
    redis-no-info warning
      Redis does not identify itself, so reconnecting delays rotations and a failover behind a proxy can go unnoticed | allow INFO
      无法识别 Redis 实例，重连后会暂停刷新几秒，也可能发现不了代理后面的主从切换 | 请开放 INFO 命令
    redis-no-subscribe warning
      Redis does not allow SUBSCRIBE, so new tokens take up to 0.4 s to reach this node | allow PUBLISH and SUBSCRIBE
      Redis 禁用了 SUBSCRIBE，新 token 同步到本节点最多延迟 0.4 秒 | 请开放 PUBLISH 和 SUBSCRIBE 命令
    redis-oom halts critical
      Redis has reached its maxmemory (OOM) | raise maxmemory with CONFIG SET, or delete data that is no longer needed
      Redis 内存已满（OOM） | 请用 CONFIG SET 调大 maxmemory，或清理 Redis 中不再使用的数据
    redis-misconf halts critical
      Redis cannot save to disk and refuses writes (MISCONF) | check its disk and its log
      Redis 持久化失败，拒绝写入（MISCONF） | 请检查 Redis 的磁盘和日志
    redis-readonly halts critical
      this Redis is a replica (READONLY) | point cluster.redis at the master, or use Sentinel
      连接的是 Redis 从库（READONLY） | 请把 cluster.redis 改为主库地址，或使用哨兵
    redis-noreplicas halts critical
      Redis has fewer replicas than min-replicas-to-write (NOREPLICAS) | bring its replicas back
      Redis 从库数量少于 min-replicas-to-write（NOREPLICAS） | 请恢复从库
    redis-noacks critical
      no Redis replica confirms writes, so classic tokens cannot be renewed | bring a replica back, or reconnect this node to the current master; callers are not affected while the current tokens last
      没有 Redis 从库确认写入，普通版 token 无法刷新 | 请恢复从库，或让本节点连接当前的主库；只要现有 token 未失效，业务就不受影响
    redis-noauth halts critical
      Redis requires a password (NOAUTH) | add it to cluster.redis and restart the node
      Redis 需要密码（NOAUTH） | 请在 cluster.redis 中填写密码，然后重启节点
    redis-wrongpass halts critical
      Redis rejects the user or password (WRONGPASS) | correct cluster.redis and restart the node
      Redis 用户名或密码错误（WRONGPASS） | 请修改 cluster.redis，然后重启节点
    redis-nopass halts critical
      cluster.redis has a password, but Redis has none | set it in Redis, or remove it here
      cluster.redis 填了密码，但 Redis 没有设置密码 | 请给 Redis 设置密码，或从配置中去掉
    redis-noperm halts critical
      the Redis user lacks a permission< for {command}> (NOPERM) | run the ACL SETUSER line in docs/redis.md
      Redis 用户权限不足<，不能执行 {command}>（NOPERM） | 请执行 docs/zh/redis.md 中的 ACL SETUSER 命令
    redis-loading halts warning
      Redis is still loading its data (LOADING) | wait until it has finished
      Redis 正在加载数据（LOADING） | 请等待加载完成
    redis-busy halts critical
      another program's script is blocking Redis (BUSY) | stop it with SCRIPT KILL
      Redis 被其他程序的脚本阻塞（BUSY） | 请用 SCRIPT KILL 终止该脚本
    redis-maxclients halts critical
      Redis has too many clients | raise maxclients
      Redis 连接数已满 | 请调大 maxclients
    redis-denied halts critical
      Redis is in protected mode (DENIED) | give it a password
      Redis 处于保护模式（DENIED） | 请给 Redis 设置密码
    redis-dbindex halts critical
      Redis has no database with this number | correct the number at the end of cluster.redis
      Redis 库编号不存在 | 请修改 cluster.redis 末尾的库编号
    redis-cluster halts critical
      Redis Cluster is not supported | use a single server or Sentinel
      不支持 Redis Cluster | 请使用单机、主从或哨兵模式
    redis-version halts critical
      this Redis is too old | use Redis 5.0 or later, or Valkey
      Redis 版本过低 | 请使用 Redis 5.0 及以上版本，或 Valkey
    redis-command halts critical
      Redis or its proxy does not allow a command that wxkeeper needs< ({command})> | enable it under its usual name, in Lua scripts too; if a managed Redis has no such setting, ask the provider or use a standard instance without a proxy; docs/redis.md lists all commands
      Redis 或其代理禁用了 wxkeeper 需要的命令<（{command}）> | 请开放该命令，不要重命名，并允许在 Lua 脚本中调用。如果云 Redis 没有这项设置，请联系云厂商，或改用不带代理的标准版实例。所需命令见 docs/zh/redis.md
    redis-other halts critical
      Redis answered< {command}> with an error that wxkeeper does not know | look up Redis's own words, which wxkeeper check --live shows; a managed Redis must allow Lua scripts and the commands listed in docs/redis.md
      Redis 返回了未知错误<（命令：{command}）> | 请根据 Redis 的原始报错排查（见 wxkeeper check --live 的输出）。云 Redis 必须允许执行 Lua 脚本，并开放 docs/zh/redis.md 中列出的命令
    redis-err halts critical
      Redis gave an unexpected answer | check its log, and that cluster.redis points at Redis
      Redis 的响应无法识别 | 请查看 Redis 日志，并核对 cluster.redis 的地址和端口
    redis-tls
      TLS failed: {detail} | check Redis's certificate and cluster.redis-tls
      TLS 连接失败：{detail} | 请检查 Redis 的证书和 cluster.redis-tls 配置
    redis-tls-version
      this port does not offer TLS 1.2 or later | use the TLS port, or redis://
      该端口不支持 TLS 1.2 及以上版本 | 请改用 TLS 端口，或改用 redis://
    redis-tls-client
      our client certificate is missing, expired or not trusted | check cluster.redis-tls.certificate
      客户端证书缺失、过期或不受信任 | 请检查 cluster.redis-tls.certificate
    redis-tls-name
      its certificate is for another name or address | use the certificate's name in cluster.redis
      证书与域名或 IP 不匹配 | 请在 cluster.redis 中使用证书上的域名
    redis-tls-date
      its certificate has expired or is not valid yet | renew it, or correct this machine's clock
      证书已过期或尚未生效 | 请更换证书，或校准本机时间
    redis-tls-authority
      its certificate is signed by an unknown authority | set cluster.redis-tls.ca
      证书的签发机构不受信任 | 请设置 cluster.redis-tls.ca
    no-sentinel
      no sentinel names the master: {cause}
      无法从哨兵获取主库地址：{cause}
    sentinel-refuses
      the sentinels refuse our requests | check the addresses in cluster.redis and the login in cluster.sentinel
      哨兵拒绝了请求 | 请检查 cluster.redis 中的地址，以及 cluster.sentinel 的用户名和密码
    unknown-master
      there is no master called {name} | correct the name in cluster.redis
      没有名为 {name} 的主库 | 请修改 cluster.redis 中的主库名称
    at-address
      {address}: {cause}
      {address} {cause}
    host-unknown
      the host name cannot be resolved
      域名解析失败
    connection-refused
      connection refused
      连接被拒绝
    connection-closed
      the connection was closed
      连接已断开
    no-answer
      no answer in time
      响应超时
    system-error
      {error}
      系统错误：{error}

    # WeChat
    wechat-unreachable warning
      cannot reach WeChat<: {detail}> | check DNS and the firewall on each node, and wechat.proxy if it is set
      连不上微信<（curl 报错：{detail}）> | 请检查各节点的 DNS 和防火墙；如果配置了 wechat.proxy，也请检查代理
    wechat-tls warning
      the TLS handshake with WeChat failed: {detail} | check the clock and the ca-certificates package; if a proxy inspects TLS, set wechat.ca
      与微信的 TLS 握手失败（curl 报错：{detail}） | 请检查系统时间和 ca-certificates；如果出口代理会解密 TLS，请配置 wechat.ca
    wechat-silent warning
      WeChat did not answer: {detail} | if this keeps happening, check the network or raise wechat.timeout
      请求已发出，但微信没有响应（curl 报错：{detail}） | 如果反复出现，请检查网络或调大 wechat.timeout
    wechat-unexpected warning
      unexpected response from WeChat (HTTP {status}, {bytes} bytes) | check the app's base-url or wechat.base-url, and whether a proxy is answering instead
      无法识别微信的响应（HTTP {status}，{bytes} 字节） | 请检查应用的 base-url 或 wechat.base-url，并确认请求没有被代理拦截
    wechat-busy warning
      WeChat is busy | no action needed: wxkeeper will retry
      微信系统繁忙 | 无需处理，会自动重试
    wechat-rate warning
      WeChat's rate limit was reached | wxkeeper will retry in a minute; if this repeats, look for other programs that fetch tokens
      触发了微信的频率限制 | 一分钟后会自动重试；如果反复出现，请排查是否有其他程序在获取 token
    wechat-quota critical
      today's quota at WeChat is used up | reset the quota, and look for programs that fetch tokens directly from WeChat; to reset it, POST the appid and AppSecret to WeChat's /cgi-bin/clear_quota/v2 (ten times a month at most), then press "Retry now" on the status page (or run wxkeeper refresh {appid} with an operator's key)
      今天的接口调用额度已用完 | 请重置调用次数，并排查是否有其他程序直接向微信获取 token。用 appid 和 AppSecret 调用微信的 /cgi-bin/clear_quota/v2 即可重置（每月限 10 次），然后在状态页点击“立即重试”（或带上运维密钥执行 wxkeeper refresh {appid}）
    address-refused critical
      the IP address< {address}>< of node {node}> is not on WeChat's allow-list | add each node's public IP address to the allow-list; it is "IP 白名单" at developers.weixin.qq.com/platform → 我的业务 → 基础信息 (Official Account) or mp.weixin.qq.com → 开发管理 → 开发设置 (Mini Program); if the app has no token, press "Retry now" on the status page (or run wxkeeper refresh {appid} with an operator's key)
      <节点 {node} 的>出口 IP< {address}> 不在微信的白名单中 | 请把每个节点的出口 IP 都加入白名单。公众号在 developers.weixin.qq.com/platform → 我的业务 → 基础信息，小程序在 mp.weixin.qq.com → 开发管理 → 开发设置。添加后如果仍没有 token，请在状态页点击“立即重试”（或带上运维密钥执行 wxkeeper refresh {appid}）
    address-refused.wecom critical
      WeCom does not trust the IP address< {address}>< of node {node}> | add each node's public IP address to the app's trusted IPs; they are at work.weixin.qq.com → 应用管理 (Apps) → your app → 企业可信IP (Trusted IPs); the change takes about a minute
      <节点 {node} 的>出口 IP< {address}> 不是企业可信 IP | 请把每个节点的出口 IP 都加入企业可信 IP。入口在企业微信管理后台 → 应用管理 → 对应的应用 → 企业可信IP，添加后约一分钟生效
    admin-pending critical
      WeChat is waiting for the account's administrator to approve this call | ask the administrator to approve it in WeChat
      本次调用需要账号管理员确认 | 请联系管理员在微信中确认
    admin-refused critical
      the account's administrator rejected this IP address | talk to the administrator; the block lasts an hour (89507) or a day (89506)
      账号管理员拒绝了这个 IP 的调用 | 请先与管理员沟通；限制会持续 1 小时（89507）或 24 小时（89506）
    secret-frozen critical
      the AppSecret is frozen | unfreeze it (解冻) in WeChat's console; that takes ten minutes
      AppSecret 已被冻结 | 请在微信后台解冻，10 分钟后生效
    account-restricted critical
      the account is restricted, disabled or closed | read the notices in WeChat's console; once it is restored, press "Retry now" on the status page (or run wxkeeper refresh {appid} with an operator's key)
      账号已受限、停用或注销 | 请登录微信后台查看通知，恢复后在状态页点击“立即重试”（或带上运维密钥执行 wxkeeper refresh {appid}）
    wrong-secret critical
      the AppSecret is wrong or has been reset | update the AppSecret on every node, then run systemctl reload wxkeeper (or wxkeeper reload --config FILE); the app's secret in wxkeeper.yaml says where it is kept; if it comes from the environment, restart instead
      AppSecret 不正确，或已被重置 | 请在每个节点上更新 AppSecret，然后执行 systemctl reload wxkeeper（或 wxkeeper reload --config 配置文件）。AppSecret 的存放位置见 wxkeeper.yaml 中该应用的 secret 配置项；如果用的是环境变量，修改后需重启
    wrong-appid critical
      WeChat does not know this appid or corpid | copy it again from WeChat's console and reload (systemctl reload wxkeeper); or restart, if it comes from the environment
      appid 或 corpid 不存在 | 请从微信后台重新复制，然后重新加载（systemctl reload wxkeeper）；如果来自环境变量，修改后需重启
    api-forbidden critical
      the account may not use this API | check its permissions in WeChat's console, and remove any tickets that it cannot have
      账号没有这个接口的权限 | 请在微信后台查看接口权限，并从 tickets 中去掉不支持的类型
    third-party-platform critical
      this appid belongs to a third-party platform, which wxkeeper does not support | use the account's own appid and AppSecret
      这是第三方平台的 appid，wxkeeper 暂不支持 | 请改用公众号或小程序自己的 appid 和 AppSecret
    wechat-malformed critical
      WeChat could not read our request | check that no proxy changes it; otherwise report a bug
      微信无法解析请求 | 请检查代理是否改写了请求；排除后仍报错，请提交 issue
    token-refused warning
      WeChat no longer accepts the token that this call used | no action needed: wxkeeper will retry
      本次调用所用的 token 已失效 | 无需处理，会自动重试
    wechat-refused warning
      WeChat refused the request<: {detail}> | look up the errcode in WeChat's documentation
      微信拒绝了请求<：{detail}> | 请在微信文档中查询这个错误码

    # Requests
    key-missing
      missing credentials | send the header Authorization: Bearer KEY
      请求没有带密钥 | 请加上请求头 Authorization: Bearer KEY
    key-unknown warning
      unknown or expired client key | use a key listed under clients; with Basic, the user name is the client's id
      客户端密钥不存在或已过期 | 请使用 clients 中配置的密钥；用 Basic 认证时，用户名填客户端的 id
    secret-unknown warning
      invalid appsecret | send a wxkeeper client key as the secret, or set drop-in: appsecret for this app
      secret 不正确 | 请在 secret 中填 wxkeeper 的客户端密钥，或给该应用配置 drop-in: appsecret
    key-ambiguous warning
      client {client} may use several applications of this corporation | give each WeCom application a client of its own
      客户端 {client} 可以访问该企业的多个应用，无法确定是哪一个 | 请为每个企业微信应用单独配置一个客户端
    token-unknown
      invalid credential, access_token is invalid or not latest | get a new one from wxkeeper
      access_token 无效或不是最新的 | 请从 wxkeeper 重新获取
    not-a-peer warning
      the request is not from a node of this cluster | give all nodes the same cluster.name and cluster.secret
      请求不是本集群的节点发出的 | 请确认各节点的 cluster.name 和 cluster.secret 一致
    right-missing warning
      client {client} lacks the {right} permission | add it to the client's "can" list
      客户端 {client} 没有 {right} 权限 | 请把它加入该客户端的 can
    address-not-allowed warning
      client {client} may not connect from {address} | add the address to the client's "from" list, or to node.trusted-proxies if it is your load balancer
      客户端 {client} 不允许从 {address} 访问 | 请把该地址加入客户端的 from；如果它是负载均衡，请加入 node.trusted-proxies
    app-not-allowed warning
      client {client} may not use this app | check the appid, or add it to the client's "apps" list
      客户端 {client} 无权访问该应用 | 请检查 appid，或把它加入该客户端的 apps
    app-not-kept
      no such app is configured | check the appid or corpid, or add the app under apps
      没有配置该应用 | 请检查 appid 或 corpid，或在 apps 中添加该应用
    appid-required
      appid is missing | it can only be left out if the key is for exactly one app
      缺少 appid | 只有密钥仅对应一个应用时才能省略
    cross-site warning
      refused a request that may come from another site's page | use Authorization: Bearer KEY, or send application/json from the same origin
      请求可能来自其他网站的页面，已拒绝 | 请改用 Authorization: Bearer KEY，或从同源页面以 application/json 提交
    rate-limited warning
      client {client} is over its rate limit ({limit}) | slow down, or raise the limit
      客户端 {client} 请求过于频繁（{limit}） | 请降低频率，或调高限额
    unknown-path
      no such path< (did you mean {suggestion}?)> | /openapi.yaml lists all paths
      路径不存在<（是不是 {suggestion}？）> | 全部接口见 /openapi.yaml
    wrong-base-url warning
      no such path: the program's base URL is probably wrong | change it so that the program asks for {path}, with nothing before it; some programs need /cgi-bin/ at the end of their base URL, and others add it themselves
      路径不存在，多半是程序里的接口地址（base URL）填错了 | 请修改该地址，使请求路径正好是 {path}；有的程序要求地址以 /cgi-bin/ 结尾，有的会自己加上
    wrong-method
      method not allowed | use {allowed}
      请求方法不对 | 请使用 {allowed}
    unknown-parameter
      unknown parameter "{name}"< (did you mean "{suggestion}"?)><; allowed: {known}> | if it is part of another value, URL-encode that value
      未知参数“{name}”<（是不是“{suggestion}”？）><，可用参数：{known}> | 如果它是某个参数值的一部分，请先对该值做 URL 编码
    parameter-required
      {name} is missing< or longer than {limit} bytes>
      缺少 {name}<，或其长度超过 {limit} 字节>
    not-once
      {name} must appear exactly once
      {name} 必须且只能出现一次
    grant-type
      invalid grant_type | use client_credential
      grant_type 不正确 | 请填 client_credential
    json-required
      the body must be a JSON object with these members: {known}
      请求体必须是 JSON 对象，字段为：{known}
    body-too-large
      the body is incomplete or larger than {limit} bytes
      请求体不完整，或超过 {limit} 字节
    head-too-large
      the request is too large | stay within 4 KB for the URL, and 8 KB and 100 lines for the headers
      请求过大 | URL 不能超过 4 KB，请求头不能超过 8 KB、100 行
    malformed-request
      the request is not valid HTTP/1.1
      请求不符合 HTTP/1.1 规范
    unsupported-http
      this use of {name} is not supported
      不支持 {name} 的这种用法
    ticket-type
      type must be one of {known}
      type 必须是以下之一：{known}
    ticket-not-kept
      no {type} ticket is kept for {app} | add {type} to the app's "tickets" list
      {app} 未启用 {type} ticket | 请把 {type} 加入该应用的 tickets
    url-invalid
      url is not an http or https URL with a plain host name | send the page's location.href, URL-encoded once
      url 不是有效的 http 或 https 页面地址 | 请传入页面的 location.href，并只做一次 URL 编码
    url-not-encoded
      url does not look encoded, so it is unclear which parameters and escapes belong to the page | URL-encode all of it, including : and /
      url 没有完整编码，无法判断其中的参数和转义字符是否属于页面地址 | 请对整个地址做 URL 编码，包括 : 和 /
    url-smuggled warning
      the page's URL contains &url=, so the signature could be used for another page | rename that parameter
      页面地址中含有 &url=，签名可能被其他页面冒用 | 请给该参数换个名字
    domain-not-allowed warning
      {host} is not in the js-domains of {app} | add it if the site is yours
      {host} 不在 {app} 的 js-domains 中 | 如果是自己的域名，请添加进去
    token-unavailable
      could not get the {token} of {app} yet (next try in {wait})<: {cause}>
      暂时拿不到 {app} 的 {token}（{wait}后重试）<：{cause}>
    refreshed-for-client
      a client asked for a new token and got one
      已按客户端请求刷新 access_token
    refresh-too-soon
      the token was replaced too recently or too often | use the one from GET /token, or try again in {wait}
      access_token 刚刚更换过，或更换次数过多 | 请使用 GET /token 返回的值，或 {wait}后重试
    refresh-no-leader
      no leader was found in time | try again, and check Redis if it keeps happening
      暂时没有 leader | 请重试；如果持续出现，请检查 Redis
    refresh-timed-out
      the leader did not answer in time, but may still replace the token | try again
      leader 没有及时响应，access_token 仍可能被更换 | 请重试
    refresh-queue-full
      too many callers are waiting for a refresh | try again
      等待刷新的请求过多 | 请稍后重试
    refresh-app-unknown
      the leader does not have this app | give all nodes the same list of apps
      leader 没有配置该应用 | 请保持各节点的 apps 一致
    internal-error critical
      internal error ({type}) | please report this as a bug
      内部错误（{type}） | 请提交 issue
    proxy-protocol warning
      {address} sends the PROXY protocol, which is not supported | turn off send-proxy or proxy_protocol, and use X-Forwarded-For with node.trusted-proxies
      {address} 使用了 PROXY 协议，本节点不支持 | 请关闭 send-proxy 或 proxy_protocol，改用 X-Forwarded-For 和 node.trusted-proxies
    https-on-http warning
      {address} speaks TLS (https) to this plain HTTP port | use http://, or configure node.tls
      {address} 用 https 访问了 HTTP 端口 | 请改用 http://，或配置 node.tls
    http-on-https warning
      {address} speaks plain HTTP to this TLS port | use https://
      {address} 用 http 访问了 TLS 端口 | 请改用 https://
    connections-closed warning
      closed {count} connections to stay within the limits for connections and their memory | look for a caller that leaks connections, or add a load balancer
      连接数或连接占用的内存达到上限，已关闭 {count} 个连接 | 请检查是否有客户端泄漏连接，或在前面加一层负载均衡

    # The gateway
    gateway.real-token
      access_token is neither a pass from this wxkeeper nor a client key, and WeChat's own tokens do not work here | fetch a pass from /cgi-bin/token or /cgi-bin/gettoken with a client that can call
      access_token 不是本服务签发的通行证，也不是客户端密钥；微信的真实 token 在这里不能使用 | 请用有 call 权限的客户端从 /cgi-bin/token 或 /cgi-bin/gettoken 获取通行证
    gateway.real-token-again warning
      {address} keeps sending an access_token that is neither a pass nor a client key | point the program's token URL at wxkeeper too, give it a client key as its secret, add call to that client's can list, and clear the program's token cache
      {address} 反复发来的 access_token 既不是通行证，也不是客户端密钥 | 请把程序获取 token 的地址也改成 wxkeeper，secret 填客户端密钥，给该客户端加上 call 权限，再清空程序的 token 缓存
    gateway.bad-pass
      the pass cannot be verified: it is damaged, or its key or the cluster secret has changed | fetch a new access_token
      通行证校验失败：内容不完整，或者客户端密钥、集群密钥已更换 | 请重新获取 access_token
    gateway.expired-pass
      the pass has expired | fetch a new access_token
      通行证已过期 | 请重新获取 access_token
    gateway.no-right
      client {client} may not call WeChat through wxkeeper | add call to its can list
      客户端 {client} 无权通过 wxkeeper 调用微信接口 | 请在它的 can 中加上 call
    gateway.basic
      client {client} used Basic authentication, which the gateway refuses where a browser may have sent it by itself | send Authorization: Bearer KEY
      客户端 {client} 使用了 Basic 认证；该请求可能是浏览器自动发出的，所以网关不接受 | 请改用 Authorization: Bearer KEY
    gateway.which-app
      client {client} has several apps | add from_appid=APPID to the query
      客户端 {client} 可以使用多个应用 | 请在 URL 中加上 from_appid=APPID
    gateway.other-app
      the pass of client {client} is for {app} only | remove from_appid, or fetch a pass for that app
      客户端 {client} 的这张通行证只能用于 {app} | 请去掉 from_appid，或为目标应用另行获取通行证
    gateway.path
      client {client} may not call {path} | add the path to its calls list
      客户端 {client} 无权调用 {path} | 请把这个路径加入它的 calls
    gateway.not-named
      {path} hands out a credential, and the calls list of client {client} does not name it | add the whole path to that list; a prefix is not enough
      {path} 会返回凭证，而客户端 {client} 的 calls 里没有单独列出它 | 请把完整路径加入 calls，只写前缀不够
    gateway.never.secret
      this path ({path}…) is never passed on<, for client {client} or any other>: it needs a secret or token that wxkeeper does not supply | call WeChat directly for this path
      网关不转发 {path} 下的这个接口<（客户端 {client}）>：wxkeeper 不提供该接口所需的密钥或 token | 这个接口请直接请求微信
    gateway.never.quota
      {path} is never passed on<, for client {client} or any other>: an account may reset its quotas only a few times a month | call WeChat directly for this path
      网关不转发 {path}<（客户端 {client}）>：每个账号每月只能重置几次额度 | 这个接口请直接请求微信
    gateway.never.token
      {path} is never passed on<, for client {client} or any other>: its answer shows a token or ticket | call WeChat directly for this path
      网关不转发 {path}<（客户端 {client}）>：它的响应里有 token 或 ticket | 这个接口请直接请求微信
    gateway.malformed
      the request< of client {client}> was not passed on | use GET or POST, spell the path as WeChat does (only letters, digits, _, - and /), send at most 100 parameters, and access_token and from_appid at most once
      <客户端 {client} 的>请求格式不符，未转发 | 请使用 GET 或 POST，路径按微信文档书写（只能包含字母、数字、_、- 和 /），参数不超过 100 个，access_token 和 from_appid 不要重复
    login.repeated
      a login of client {client} repeats a parameter, and was not passed on | send each parameter once, and URL-encode the user's code
      客户端 {client} 的登录请求里有重复的参数，未转发 | 每个参数只能出现一次，用户的 code 要做 URL 编码
    login.wecom
      client {client} named a WeCom application, which has no login under /sns/ | add call to its can list, and use /cgi-bin/auth/getuserinfo or /cgi-bin/miniprogram/jscode2session
      客户端 {client} 指定的是企业微信应用，不能通过 /sns/ 登录 | 请给它加上 call 权限，改用 /cgi-bin/auth/getuserinfo 或 /cgi-bin/miniprogram/jscode2session
    login.not-json
      WeChat or a proxy answered the login with HTTP {status} and not with WeChat's JSON; the code may have been used | let the user log in again; if this goes on, run wxkeeper check --live
      登录请求收到的不是微信的正常响应（HTTP {status}），code 可能已被使用 | 请让用户重新登录；如果持续出现，请执行 wxkeeper check --live
    keyless.redirected
      a call without a key from {address} was redirected to WeChat | follow the redirect; or have it passed on: give a client the {right} permission and this address in its "from" list, and list any load balancer in node.trusted-proxies; a request that has passed two proxies may be redirected all the same, see docs/gateway.md#login
      来自 {address} 的请求不带密钥，已重定向到微信 | 请跟随重定向；如需由 wxkeeper 转发，请给某个客户端加上 {right} 权限并把该地址加入它的 from，负载均衡要加入 node.trusted-proxies。经过两层代理的请求仍可能被重定向，详见 docs/zh/gateway.md
    keyless.rate-limited warning
      {address} sends more than 100 calls a second without a key | slow down, or send these calls to WeChat directly
      {address} 不带密钥的请求超过每秒 100 次 | 请降低频率，或让这些请求直接访问微信
    gateway.busy warning
      too many calls to WeChat are in flight, so this one was not sent | try again shortly, or add nodes
      正在转发的请求过多，本次请求未发出 | 请稍后重试，或增加节点
    gateway.no-answer warning
      the call was sent but WeChat did not answer, so it may have been done: {detail} | check the result before you repeat it; if such calls need more time, raise wechat.call-timeout
      请求已发出，但微信没有响应，可能已经执行（curl 报错：{detail}） | 请先确认结果，再决定是否重发；如果这类请求本来就慢，请调大 wechat.call-timeout
    gateway.no-spool warning
      {folder} is almost full or not writable, so a large upload cannot be repeated if its token has died | free some space, or point TMPDIR at a writable folder
      {folder} 空间不足或不可写，大文件上传遇到 token 失效时不能自动重试 | 请清理磁盘，或把 TMPDIR 设为可写目录
    gateway.spool-full warning
      the uploads in flight have filled their {limit} MB on disk, so further ones go on but cannot be repeated if their token has died | if this keeps happening, upload fewer files at a time, or add nodes
      正在上传的文件已占满 {limit} MB 暂存空间，之后的上传照常转发，但遇到 token 失效时不能自动重试 | 如果反复出现，请降低上传并发数或增加节点

    # Status and operation
    all-well
      everything is working
      一切正常
    in-doubt warning
      the token may no longer work, and is about to be replaced | wait a minute; if this lasts, check the leader's log
      token 可能已失效，即将重新获取 | 通常一分钟内自动恢复；如果没有恢复，请查看 leader 的日志
    node-unfit warning
      node {node} recently could not reach WeChat, or its IP address was refused | run wxkeeper check --live on that node
      节点 {node} 刚才连不上微信，或出口 IP 被拒绝 | 请在该节点上运行 wxkeeper check --live
    certificate-expiring warning
      this node's TLS certificate expires in {time} | replace the files under node.tls and reload (systemctl reload wxkeeper)
      本节点的 TLS 证书将在 {time}后过期 | 请替换 node.tls 的证书和私钥，然后重新加载（systemctl reload wxkeeper）
    certificate-expired critical
      this node's TLS certificate has expired | replace the files under node.tls and reload (systemctl reload wxkeeper)
      本节点的 TLS 证书已过期 | 请替换 node.tls 的证书和私钥，然后重新加载（systemctl reload wxkeeper）
    bad-choice
      {name} is "{found}" | use one of: {allowed}
      参数 {name} 不能是“{found}” | 可选值：{allowed}
    bad-number
      {name} is "{found}" | use a whole number from 1 to {most}
      参数 {name} 不能是“{found}” | 请填写 1 到 {most} 之间的整数
    too-many-queries
      this client has too many status requests in progress | wait for their answers
      该客户端同时发起的状态查询过多 | 请等待之前的请求返回
    history-unreadable
      cannot read the history: {cause} | check the status page
      无法读取历史记录：{cause} | 请查看状态页
    step-down.not-leader
      this node is not the leader | ask the leader<, {node} at {address}>; while Redis is away, there is none
      本节点不是 leader | 请到 leader 上操作<：{node}（{address}）>。Redis 故障期间没有 leader
    step-down.no-peer
      no other node could take over | start another node first
      没有其他节点可以接管 | 请先启动另一个节点
    step-down.timed-out
      this node stepped down, but no other has taken over yet | check the other nodes' logs
      本节点已让出 leader，但还没有节点接管 | 请查看其他节点的日志

    # The process
    listening
      listening on {address}
      正在监听 {address}
    dumps-allowed warning
      cannot disable core dumps, so a crash may write secrets to disk
      无法禁用 core dump，进程崩溃时密钥可能被写入磁盘
    few-descriptors warning
      only {count} files may be open | raise ulimit -n to 65536
      最多只能打开 {count} 个文件 | 请把 ulimit -n 调到 65536
    shutdown-stuck critical
      the shutdown is stuck; exiting in one second
      停止过程卡住，1 秒后强制退出
    reload-failed critical
      reload failed< on node {node}>, keeping the previous configuration: {cause}
      <节点 {node} >重新加载失败，继续使用原配置：{cause}
    reload-mistakes
      a mistake at {place}< ({count} in all)> | correct it and reload again; sudo systemctl reload wxkeeper or wxkeeper reload --config FILE does that, and the node's log lists every mistake; do not restart the node until then, because it would not start
      {place} 有误<（共 {count} 处）> | 请改正后重新加载。可以执行 sudo systemctl reload wxkeeper 或 wxkeeper reload --config 配置文件，全部错误见该节点的日志。改正之前不要重启节点，否则无法启动
    reload-stuck
      reading the files took more than {time} | check that none of them is a pipe or on a disk that hangs, and reload again
      读取文件超过 {time}仍未完成 | 请检查配置和密钥文件是不是管道、所在磁盘是否卡住，然后重新加载
    no-reload-socket warning
      cannot open a Unix socket, so wxkeeper reload will not find this node | allow AF_UNIX, or reload with SIGHUP
      无法创建 Unix socket，wxkeeper reload 将找不到本节点 | 请允许使用 AF_UNIX，或改用 SIGHUP 重新加载
    no-clients
      the new one has no clients | restart the node if that is intended
      新配置中没有客户端 | 如果确实要删除全部客户端，请重启节点
    default-key-unused warning
      the key in {path} no longer works | list it under clients, or delete the file
      {path} 中的密钥已不再生效 | 请把它加入 clients，或删除该文件
    """
