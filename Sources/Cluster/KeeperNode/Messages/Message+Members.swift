import KeeperCore
import Localization
import Storage
import WeChatAPI

extension Message {
    static func nodeMissing(_ node: ClusterMember, upCount: Int, of total: Int) -> Message {
        Message(
            code: "node-missing",
            severity: .warning,
            summary: Localized(
                en: "\(upCount) of \(total) nodes up: \(node.whatHappened)",
                zh: "\(total) 个节点中只有 \(upCount) 个在线：\(node.whatHappened)"
            ),
            advice: Localized(
                en: "\(node.remedy). If it is retired, run `wxkeeper node remove \(node.name)`",
                zh: "\(node.remedy)。如果该节点已经不再使用，请执行 `wxkeeper node remove \(node.name)`"
            )
        )
    }

    static func nodeLacksRedis(_ node: NodeName) -> Message {
        Message(
            code: "node-cannot-reach-redis",
            severity: .warning,
            summary: Localized(
                en: "node \(node) is running, but its heartbeats are not reaching Redis reliably",
                zh: "节点 \(node) 仍在运行，但心跳无法正常写入 Redis"
            ),
            advice: Localized(
                en: "run `wxkeeper check --live --config FILE` on that node, and check its cluster.redis",
                zh: "请在该节点上运行 `wxkeeper check --live --config FILE`，并确认它的 cluster.redis 与其他节点一致"
            )
        )
    }

    static func localOutage(on node: NodeName, because error: StoreError) -> Message {
        Message(
            code: "node-cannot-reach-redis",
            severity: .warning,
            summary: Localized(
                en: "node \(node) cannot use Redis (\(error.message)), but other nodes are working",
                zh: "节点 \(node) 无法使用 Redis（\(error.message)），其他节点工作正常"
            ),
            advice: Localized(
                en: "run `wxkeeper check --live --config FILE` on that node, and check its network and cluster.redis",
                zh: "请在该节点上运行 `wxkeeper check --live --config FILE`，并检查其网络和 cluster.redis 配置"
            ),
            // The advice for a failed connection would be to repair Redis, which is working.
            cause: error.rejection?.message
        )
    }

    static func nodeCannotReachWeChat(_ node: NodeName, failure: FetchFailure?) -> Message {
        let cause = failure?.message
        var advice = Localized(en: "check its DNS, firewall and wechat.proxy", zh: "请检查该节点的 DNS、防火墙和 wechat.proxy")
        switch failure?.reason {
        case .proxyRejected, .tlsFailed: advice = cause?.advice ?? advice
        default: break
        }
        return Message(
            code: "node-cannot-reach-wechat",
            severity: .warning,
            summary: Localized(
                en: "node \(node) cannot reach WeChat",
                zh: "节点 \(node) 连不上微信"
            ),
            advice: Localized(
                en: "\(advice)\(optional: cause, prefix: ". Last error: ")",
                zh: "\(advice)\(optional: cause, prefix: "。最近一次错误：")"
            )
        )
    }

    static func dnsFailing(on node: NodeName, hosts: [String]) -> Message {
        Message(
            code: "dns-failing",
            severity: .warning,
            summary: Localized(
                en: "node \(node) gets no response from DNS, and can use only remembered addresses for \(list: hosts)",
                zh: "节点 \(node) 的 DNS 没有响应，只能用之前解析到的地址访问 \(list: hosts)"
            ),
            advice: Localized(
                en: "check /etc/resolv.conf and the firewall there, and do not restart the node until DNS works",
                zh: "请检查该节点的 /etc/resolv.conf 和防火墙；DNS 恢复前不要重启该节点"
            )
        )
    }

    static func nodeNotAllowed(_ node: NodeName, at address: Excerpt?, apps: [AppID]) -> Message {
        var remedy = Localized(en: "add that address to the allow-list", zh: "请把该 IP 加入白名单")
        if address == nil {
            remedy = Localized(
                en: "add the address that `wxkeeper check --live --config FILE` shows on that node",
                zh: "请在该节点上运行 `wxkeeper check --live --config FILE` 查看出口 IP 并加入白名单"
            )
        }
        return Message(
            code: "node-address-rejected",
            severity: .warning,
            summary: Localized(
                en: """
                    the IP address\(optional: address, prefix: " ") of node \(node) is not on the allow-list of \
                    \(list: apps)
                    """,
                zh: "节点 \(node) 的出口 IP\(optional: address, prefix: " ") 不在 \(list: apps) 的白名单里"
            ),
            advice: Localized(
                en: "\(remedy). The node then returns to service within a minute",
                zh: "\(remedy)，节点会在一分钟内自动恢复"
            )
        )
    }

    static func peerUnreachable(_ peer: NodeStatus, from node: NodeName, because failure: PeerFailure) -> Message {
        let error = failure.reason.text
        let remedy = adviceForReaching(peer, after: failure)
        return Message(
            code: "peer-unreachable",
            severity: .critical,
            summary: Localized(
                en: "node \(node) cannot reach node \(peer.name) at \(peer.address): \(error)",
                zh: "节点 \(node) 连不上节点 \(peer.name)（\(peer.address)）：\(error)"
            ),
            advice: Localized(
                en: "\(remedy). While \(peer.name) leads, \(node) cannot forward reports of invalid tokens",
                zh: "\(remedy)。\(peer.name) 担任 leader 期间，\(node) 无法转发 token 失效的上报"
            )
        )
    }

    static func adviceForReaching(_ peer: NodeStatus, after failure: PeerFailure) -> Localized {
        if failure.isHandshakeFailure {
            return Localized(
                en: "set node.peers-ca if you use a private CA, and check node.tls and node.advertise on \(peer.name)",
                zh: "使用自建 CA 时请设置 node.peers-ca，并检查 \(peer.name) 的 node.tls 和 node.advertise"
            )
        }
        return Localized(
            en: "if \(peer.name) is running, check its node.advertise and the firewall",
            zh: "如果 \(peer.name) 仍在运行，请检查它的 node.advertise 和防火墙"
        )
    }

    static func nodesCrashing(_ nodes: [NodeName], count: Int) -> Message {
        Message(
            code: "node-crashing",
            severity: .critical,
            summary: Localized(
                en: "wxkeeper has crashed \(count) times in the last hour, on \(list: nodes)",
                zh: "最近一小时内 wxkeeper 崩溃了 \(count) 次，涉及节点 \(list: nodes)"
            ),
            advice: Localized(
                en: """
                    run `journalctl --unit wxkeeper` there to see why the process ended, and check its memory limit. \
                    This clears ten minutes after the last crash
                    """,
                zh: "请在对应机器上用 `journalctl --unit wxkeeper` 查看退出原因，并检查内存限制。十分钟内不再崩溃，告警会自动解除"
            )
        )
    }
}

extension ClusterMember {
    fileprivate var whatHappened: Localized {
        if state == .unknown {
            return Localized(en: "node \(name) does not respond", zh: "节点 \(name) 没有响应")
        }
        if state == .stopped {
            return Localized(en: "node \(name) stopped \(silence) ago", zh: "节点 \(name) 已停止 \(silence)")
        }
        if hasCrashed {
            return Localized(en: "node \(name) crashed \(silence) ago", zh: "节点 \(name) 已于 \(silence)前崩溃")
        }
        return Localized(en: "node \(name) was lost \(silence) ago", zh: "节点 \(name) 已失联 \(silence)")
    }

    fileprivate var remedy: Localized {
        if state == .stopped {
            return Localized(en: "start wxkeeper on that node", zh: "请在该节点上启动 wxkeeper")
        }
        if hasCrashed {
            return Localized(en: "read that node's log, and start it again", zh: "请查看该节点的日志，然后重新启动")
        }
        return Localized(
            en: "start that node, or check its network and cluster.redis if it is still running",
            zh: "如果进程已退出，请重新启动；如果仍在运行，请检查该节点的网络和 cluster.redis 配置"
        )
    }
}
