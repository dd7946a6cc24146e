extension PhraseBook {
    /// Who leads and why, and what operators have ordered.
    static let leadership: [Pair] = [
        ("took the lease", "成为 leader"),
        ("released the lease", "交出 leader"),
        ("lost the lease", "失去租约"),
        ("the previous leader", "上一任 leader"),
        ("{} did not renew the lease", "{} 没有续约"),
        ("{} released the lease", "{} 交出了 leader"),
        ("the node is shutting down", "节点正在停机"),
        ("the node cannot reach WeChat", "节点无法从微信获取 token（网络不通，或 IP 不在白名单）"),
        ("an operator asked", "运维人员要求"),
        ("{} asked this node to step down", "{} 要求本节点交出 leader"),
        ("{} asked for a new token", "{} 要求更换 token"),
    ]

    /// What happened to tokens, and why; the first match wins.
    static let tokens: [Pair] = [
        ("fetched a new {}, valid for {} s", "取到新 {}，有效期 {} 秒"),
        (
            "got no {}: {}; WeChat may have rotated it anyway; next attempt in {} s",
            "没有取到 {}：{}；但微信可能已经签发了新的；{} 秒后重试"
        ),
        ("got no {}: {}; next attempt in {} s", "没有取到 {}：{}；{} 秒后重试"),
        (
            "the token ended early: another program, perhaps one of our own nodes with another Redis, may be fetching "
                + "tokens for this app",
            "token 提前失效：可能有别的程序在获取这个应用的 token，比如连到另一个 Redis 的 wxkeeper 节点"
        ),
        ("a token arrived too late to be stored; the leader will fetch another", "token 返回太晚，未能保存；leader 会重新获取"),
        ("there was none", "首次获取或已过期"),
        ("renewal was due", "按期更新"),
        ("the previous one was in doubt", "旧的可能已被替换"),
        ("WeChat refused the previous one", "旧的被微信拒绝"),
        ("the previous one no longer worked, or a caller said so", "旧的已失效，或调用方上报其失效"),
        ("routine check", "例行检查"),
    ]
}
