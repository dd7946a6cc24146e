import KeeperCore
import Localization
import TokenAPI

/// The output of `wxkeeper node`.
enum NodePhrase {
    static let columns = [
        Localized(en: "NODE", zh: "节点"),
        Localized(en: "STATE", zh: "状态"),
        Localized(en: "FAULTS", zh: "故障"),
        Localized(en: "ADDRESS", zh: "地址"),
        Localized(en: "VERSION", zh: "版本"),
        Localized(en: "NOTES", zh: "备注"),
    ]

    static func state(of peer: StatusDocument.Peer) -> Localized {
        switch peer.state {
        case .up: Localized(en: "up", zh: "在线")
        case .stopped: Localized(en: "stopped", zh: "已停止")
        case .lost where peer.crashed: Localized(en: "lost (crashed)", zh: "失联（已崩溃）")
        case .lost: Localized(en: "lost", zh: "失联")
        case .unknown: Localized(en: "unknown", zh: "未知")
        }
    }

    static func notes(about peer: StatusDocument.Peer) -> [Localized] {
        var notes = peer.leader ? [RemotePhrase.leader] : []
        if peer.state != .up {
            let silence = Duration.milliseconds(peer.lastSeenMs)
            notes.append(Localized(en: "last seen \(silence) ago", zh: "已离线 \(silence)"))
        }
        if peer.state == .up, !peer.ready {
            notes.append(Localized(en: "not ready", zh: "未就绪"))
        }
        if !peer.unreachable.isEmpty {
            notes.append(Localized(en: "cannot reach \(list: peer.unreachable)", zh: "连不上 \(list: peer.unreachable)"))
        }
        if peer.crashes > 0 {
            notes.append(Localized(en: "crashes in the last hour: \(peer.crashes)", zh: "一小时内崩溃 \(peer.crashes) 次"))
        }
        if peer.unqueuedEvents > 0 {
            notes.append(unqueuedEvents(count: peer.unqueuedEvents))
        }
        return notes
    }

    static func removed(node: String, unqueuedEvents count: Int) -> Localized {
        let events = count > 0 ? unqueuedEvents(count: count) : nil
        return Localized(
            en: "Removed node \(node)\(optional: events, prefix: "; "). It rejoins if it starts again.",
            zh: "已移除节点 \(node)\(optional: events, prefix: "，")。该节点再次启动后会自动重新加入。"
        )
    }

    private static func unqueuedEvents(count: Int) -> Localized {
        Localized(en: "events only on its disk: \(count)", zh: "\(count) 个事件只保存在它的磁盘上")
    }
}
