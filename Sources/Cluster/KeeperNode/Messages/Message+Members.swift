import KeeperCore
import Localization

extension Message {
    static func nodeMissing(_ node: MemberStatus, upCount: Int, of total: Int) -> Message {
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

extension MemberStatus {
    fileprivate var whatHappened: Localized {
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
