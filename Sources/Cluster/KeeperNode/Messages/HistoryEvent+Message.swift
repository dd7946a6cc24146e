package import KeeperCore
package import KeeperRegistry
package import Localization
import WeChatAPI

extension HistoryEvent {
    /// Like `message`, but with the rid of a failed fetch.
    ///
    /// See `WeChatError.requestID`.
    var logMessage: Message {
        guard case .fetchFailed(_, _, let failure, _) = self else { return message }
        return message.addingRequestID(of: failure)
    }

    /// What happened.
    package var message: Message {
        switch self {
        case .tookLease:
            Message(
                code: "took-lease",
                severity: .info,
                summary: Localized(en: "acquired the lease", zh: "成为 leader")
            )
        case .resigned:
            Message(
                code: "resigned",
                severity: .info,
                summary: Localized(en: "released the lease", zh: "主动让出 leader")
            )
        case .lostLease:
            Message(
                code: "lost-lease",
                severity: .warning,
                summary: Localized(en: "lost the lease", zh: "租约已失效，不再是 leader")
            )
        case .nodeCrashed(let node):
            Message(
                code: "node-crashed",
                severity: .warning,
                summary: Localized(en: "node \(node) crashed", zh: "节点 \(node) 崩溃")
            )
        case .nodeLost(let node):
            Message(
                code: "node-lost",
                severity: .warning,
                summary: Localized(en: "node \(node) stopped sending heartbeats", zh: "节点 \(node) 心跳中断")
            )
        case .nodeRemoved(let node, let client):
            Message(
                code: "node-removed",
                severity: .info,
                summary: Localized(en: "node \(node) was removed by \(client)", zh: "节点 \(node) 已被 \(client) 移除")
            )
        case .fetched(let app, _, let lifetime):
            Message(
                code: "fetched",
                severity: .info,
                summary: Localized(
                    en: "fetched a new \(app.noun), valid for \(lifetime)",
                    zh: "获取 \(app.noun) 成功，有效期 \(lifetime)"
                )
            )
        case .fetchFailed(let app, _, let failure, let wait):
            Message(
                code: "fetch-failed",
                severity: .warning,
                summary: Localized(
                    en: "failed to fetch a \(app.noun), retrying in \(wait): \(failure.message)",
                    zh: "获取 \(app.noun) 失败，\(wait)后重试：\(failure.message)"
                ),
                cause: failure.message
            )
        case .diedEarly(let isSingleNode):
            isSingleNode ? .externalRotationOnSingleNode : .externalRotation
        case .storedLate:
            Message(
                code: "stored-late",
                severity: .warning,
                summary: Localized(
                    en: "a token arrived too late to be stored, so another will be fetched",
                    zh: "微信响应过慢，token 未能保存，将重新获取"
                )
            )
        case .forcedRefresh(let client):
            Message(
                code: "refresh-forced",
                severity: .info,
                summary: Localized(en: "\(client) requested a forced refresh", zh: "\(client) 发起了手动刷新")
            )
        case .forcedRefreshEnded(let client, let wasReplaced):
            Message(
                code: "refresh-forced",
                severity: .info,
                summary: wasReplaced
                    ? Localized(en: "\(client) forced a refresh", zh: "\(client) 执行了手动刷新")
                    : Localized(en: "\(client) forced a refresh, which changed nothing", zh: "\(client) 执行了手动刷新，但没有换新")
            )
        case .discardedEvents(let client, let subscriber, let count):
            Message(
                code: "callback.discarded",
                severity: .info,
                summary: Localized(
                    en: "\(client) discarded the backlog of \(subscriber) (\(count))",
                    zh: "\(client) 丢弃了 \(subscriber) 积压的 \(count) 个事件"
                )
            )
        case .loggedIn(let client):
            Message(
                code: "console-login",
                severity: .info,
                summary: Localized(en: "\(client) logged in to the console", zh: "\(client) 登录了控制台")
            )
        case .secretReplaced:
            Message(
                code: "secret-replaced",
                severity: .info,
                summary: Localized(en: "the node began to use a new secret", zh: "节点已改用新的密钥")
            )
        case .changed(let change, let author):
            Message(code: "changed", severity: .info, summary: change.summary(by: author))
        case .mayHaveChanged(let change, let author):
            Message(
                code: "may-have-changed",
                severity: .warning,
                summary: Localized(
                    en: "unconfirmed, but may have taken effect: \(change.summary(by: author))",
                    zh: "未能确认，可能已生效：\(change.summary(by: author))"
                )
            )
        case .requestedStepDown(let client):
            Message(
                code: "step-down-requested",
                severity: .info,
                summary: Localized(en: "\(client) requested a step-down", zh: "\(client) 发起了 leader 切换")
            )
        }
    }

    /// The cause of the event, or nil if it is unknown or obvious.
    fileprivate var reason: Localized? {
        switch self {
        case .tookLease(let previous, .expired):
            Localized(
                en: "the previous leader\(optional: previous, prefix: " (", suffix: ")") did not renew the lease",
                zh: "原 leader\(optional: previous, prefix: " ") 续约超时"
            )
        case .tookLease(let previous, .released):
            Localized(
                en: "the previous leader\(optional: previous, prefix: " (", suffix: ")") released the lease",
                zh: "原 leader\(optional: previous, prefix: " ") 主动让出"
            )
        case .tookLease(let previous, .crashed):
            Localized(
                en: "the previous leader\(optional: previous, prefix: " (", suffix: ")") crashed",
                zh: "原 leader\(optional: previous, prefix: " ") 崩溃"
            )
        case .nodeCrashed:
            Localized(en: "its process ended without a clean shutdown", zh: "进程没有正常退出")
        case .nodeLost:
            Localized(en: "it has crashed, is hung or is cut off", zh: "可能已崩溃、卡死或网络中断")
        case .resigned(let resignation):
            resignation.reason
        case .fetched(_, let cause, _), .fetchFailed(_, let cause, _, _):
            cause.reason
        case .tookLease(_, .unknown), .lostLease, .diedEarly, .storedLate, .nodeRemoved:
            nil
        case .forcedRefresh, .forcedRefreshEnded, .requestedStepDown, .loggedIn, .secretReplaced:
            nil
        case .discardedEvents, .changed, .mayHaveChanged:
            nil
        }
    }
}

extension HistoryEntry {
    /// Why the event happened, or why a client's request failed.
    package var reason: Localized? { failure ?? event.reason }
}

extension [SettingChange] {
    /// The changes in one line, such as `can: read → admin; key: changed`.
    package func text(in language: Language) -> String {
        let changed = Localized(en: "changed", zh: "已更改").text(in: language)
        let unset = Localized(en: "unset", zh: "未设置").text(in: language)
        let lines = map { change in
            let values = [change.old, change.new ?? unset].compactMap(\.self).joined(separator: " → ")
            return "\(change.name): \(change.secret == true ? changed : values)"
        }
        return lines.joined(separator: "; ")
    }
}

extension Notice.Resignation {
    fileprivate var reason: Localized {
        switch self {
        case .leaving:
            Message.shuttingDown.summary
        case .requested:
            Localized(en: "requested by an operator", zh: "手动切换 leader")
        case .cannotFetch:
            Localized(
                en: "the node could not fetch, check or store a token, so another will try",
                zh: "该节点无法获取、校验或保存 token，改由其他节点尝试"
            )
        case .unreachable:
            Localized(
                en: "no follower could reach the node to forward reports of invalid tokens",
                zh: "其他节点都连不上该节点，无法转发 token 失效的上报"
            )
        }
    }
}

extension FetchCause {
    fileprivate var reason: Localized {
        switch self {
        case .missing:
            Localized(en: "none was available", zh: "无可用 token 时触发")
        case .due:
            Localized(en: "renewal was due", zh: "定时刷新")
        case .doubt:
            Localized(en: "the previous one could not be verified", zh: "无法确认原 token 是否有效")
        case .diedEarly:
            Localized(en: "the previous one was invalidated early", zh: "原 token 提前失效")
        case .invalid:
            Localized(en: "the previous one was considered invalid", zh: "原 token 被判定为失效")
        case .forced:
            Localized(en: "requested by an operator", zh: "手动刷新")
        case .watch:
            Localized(en: "routine check", zh: "定时校验 token")
        case .reconcile:
            Localized(en: "verifying a token fetched during a Redis outage", zh: "核对 Redis 故障期间获取的 token")
        }
    }
}
