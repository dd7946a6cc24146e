package import KeeperCore
package import Localization

/// The lines of a webhook message.
///
/// `apps` is nil if the alarm is about the node or the cluster. The runbook is indexed by the alarm's name, which
/// comes first so that truncation cannot remove it.
extension Localized {
    package static func alarmTitle(cluster: String?, node: NodeName) -> Localized {
        Localized(
            en: "wxkeeper: \(optional: cluster, prefix: "cluster ", suffix: ", ")reported by node \(node)",
            zh: "wxkeeper 通知（\(optional: cluster, prefix: "集群 ", suffix: "，")由节点 \(node) 上报）"
        )
    }

    package static func alarmRaised(_ alarm: Message, apps: Localized?) -> Localized {
        Localized(
            en: "\(label(of: alarm.severity)) [ALARM] [\(alarm.code)] \(optional: apps, suffix: ": ")\(alarm)",
            zh: "\(label(of: alarm.severity))【告警】[\(alarm.code)] \(optional: apps, suffix: " ")\(alarm)"
        )
    }

    package static func alarmOngoing(_ alarm: Message, apps: Localized?) -> Localized {
        Localized(
            en: "\(label(of: alarm.severity)) [ONGOING] [\(alarm.code)] \(optional: apps, suffix: ": ")\(alarm)",
            zh: "\(label(of: alarm.severity))【仍未恢复】[\(alarm.code)] \(optional: apps, suffix: " ")\(alarm)"
        )
    }

    package static func alarmCleared(_ alarm: Message, apps: Localized?) -> Localized {
        Localized(
            en: "[RESOLVED] [\(alarm.code)] \(optional: apps, suffix: ": ")alarm cleared: \(alarm)",
            zh: "【已恢复】[\(alarm.code)] 原告警：\(optional: apps, suffix: " ")\(alarm)"
        )
    }

    private static func label(of severity: Severity) -> Localized {
        switch severity {
        case .critical: Localized(en: "[CRITICAL]", zh: "【严重】")
        case .warning: Localized(en: "[WARNING]", zh: "【一般】")
        case .info: Localized(en: "[INFO]", zh: "【提示】")
        }
    }

    static let alarmFlapping = Localized(
        en: "This alarm is flapping. The next all-clear comes only after ten quiet minutes.",
        zh: "该告警反复出现，连续十分钟正常后才会再发恢复通知。"
    )

    package static let testAlarm = Localized(
        en: "[TEST] Alarms will be sent here. No action is needed.",
        zh: "【测试】这是一条测试消息，无需处理。收到即表示告警通道正常。"
    )

    /// The URL comes last, so that chat apps do not treat punctuation as part of it.
    package static func pageLink(url: String) -> Localized {
        Localized(en: "Console: \(verbatim: url)", zh: "控制台：\(verbatim: url)")
    }

    package static func moreAlarms(count: Int) -> Localized {
        Localized(en: "\(count) more in the console", zh: "另有 \(count) 条，详见控制台")
    }

    /// Nil if the alarm has no advice.
    package static func whatToDo(about alarm: Message) -> Localized? {
        guard let advice = alarm.fullAdvice else { return nil }
        return Localized(en: "What to do: \(advice)", zh: "处理方法：\(advice)")
    }

    fileprivate static func webhookAdvice(for chat: Chat) -> Localized {
        let settings =
            switch chat {
            case .main:
                Localized(
                    en: "alarms.webhook, alarms.format and alarms.secret",
                    zh: "alarms.webhook、alarms.format 和 alarms.secret"
                )
            case .team:
                Localized(
                    en: "the team's webhook, format and secret in alarms.teams",
                    zh: "alarms.teams 里该团队的 webhook、format 和 secret"
                )
            }
        return Localized(
            en: """
                check the node's DNS and firewall, and the robot's security settings. Also check \(settings). \
                If you change the URL or another alarms setting, change it on every node and reload
                """,
            zh: """
                请检查该节点的 DNS 和防火墙、机器人的安全设置，以及 \(settings)。\
                修改机器人地址或其他 alarms 配置时，每个节点都要修改并重新加载
                """
        )
    }

    /// Lists the first few names out of `total` apps.
    package static func appList(_ names: [String], total: Int) -> Localized {
        // Truncate and sanitize each name separately, so that a long list is not cut off.
        let safeNames = names.map { $0.text(in: .english) }
        let list = Localized(
            en: "\(verbatim: safeNames.joined(separator: ", "))",
            zh: "\(verbatim: safeNames.joined(separator: "、"))"
        )
        guard total > names.count else { return list }
        return Localized(en: "\(list) (\(total) in total)", zh: "\(list) 等 \(total) 个应用")
    }
}

extension Alarm {
    /// The webhook also receives this alarm once it recovers, so the text must still be true then.
    package static func webhookFailing(of chat: Chat = .main, on node: NodeName, error: String) -> Alarm {
        let team = chat.teamName
        var alarm = Alarm(
            chat == .main ? .webhookFailing : .teamWebhookFailing,
            name: team,
            severity: .warning,
            summary: Localized(
                en: """
                    node \(node) could not deliver its last message to the alarm webhook\
                    \(optional: team, prefix: " of team "): \(error)
                    """,
                zh: "节点 \(node) \(optional: team, prefix: "发给团队 ", suffix: " 的")上一条告警没有发出去：\(error)"
            ),
            advice: .webhookAdvice(for: chat)
        )
        alarm.isLogged = false
        return alarm.about(node)
    }
}

extension Message {
    package static let noWebhook = Message(
        code: "no-webhook",
        severity: .info,
        summary: Localized(en: "alarms are off because no webhook is set", zh: "还没有配置 webhook，不会发送告警"),
        advice: Localized(
            en: "set alarms.webhook on every node, then reload",
            zh: "请在每个节点上配置 alarms.webhook，然后重新加载"
        )
    )

    package static func webhookFailed(_ delivery: Webhook.Delivery) -> Message {
        let team = delivery.chat.teamName
        return Message(
            code: "webhook-failed",
            severity: .warning,
            summary: Localized(
                en: "cannot send alarms\(optional: team, prefix: " to team "): \(delivery.response)",
                zh: "\(optional: team, prefix: "团队 ", suffix: " 的")告警发送失败：\(delivery.response)"
            ),
            advice: .webhookAdvice(for: delivery.chat)
        )
    }
}
