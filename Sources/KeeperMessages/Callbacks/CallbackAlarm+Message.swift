import KeeperCore

extension CallbackAlarm {
    var message: Message {
        switch self {
        case .eventsWaiting(let subscriber, let count, let age, let failure):
            Message(
                code: "events-waiting",
                severity: .warning,
                summary: Localized(
                    en: """
                        events have waited \(age) for subscriber \(subscriber) (\(count) in all)\
                        \(optional: failure?.message, prefix: ": ")
                        """,
                    zh: "订阅方 \(subscriber) 积压了 \(count) 个事件，最早的已等待 \(age)\(optional: failure?.message, prefix: "：")"
                ),
                advice: Localized(
                    en: "check that its program runs, keeps up, and acknowledges what it fetches",
                    zh: "请确认该程序正在运行、处理速度跟得上，且拉取事件后调用了 /events/ack"
                ),
                consequence: Localized(en: "events are kept for three days", zh: "事件最多保留三天"),
                cause: failure?.message
            )
        case .eventsLost(let subscriber, let count):
            Message(
                code: "events-lost",
                severity: .critical,
                summary: Localized(
                    en:
                        "\(subscriber) has lost events (\(count)): the inbox was full, or they waited three days",
                    zh: "订阅方 \(subscriber) 丢失了 \(count) 个事件：收件箱已满，或者等待超过三天"
                ),
                advice: Localized(
                    en:
                        "bring its program back, or discard its backlog; node.inbox-size gives more room",
                    zh: "请恢复该程序，或者清空它的积压；调大 node.inbox-size 可以扩大收件箱"
                )
            )
        case .pushesUnanswered(let subscriber, let failure):
            Message(
                code: "pushes-unanswered",
                severity: .warning,
                summary: Localized(
                    en: "WeChat got no answer, because only subscriber \(subscriber) may give one: \(failure.message)",
                    zh: "订阅方 \(subscriber)（replies: only）未能回复，微信没有收到应答：\(failure.message)"
                ),
                cause: failure.message
            )
        case .replyDropped(let subscriber, let failure):
            Message(
                code: "pushes-unanswered",
                severity: .warning,
                summary: Localized(
                    en: "a user got no reply from subscriber \(subscriber): \(failure.message)",
                    zh: "用户没有收到订阅方 \(subscriber) 的回复：\(failure.message)"
                ),
                cause: failure.message
            )
        case .pushesRefused(let app, let node, let refusal):
            Message(
                code: "pushes-refused",
                severity: .warning,
                summary: Localized(
                    en: "node \(node) keeps refusing pushes for \(app); most recently it \(refusal.message)",
                    zh: "\(app) 的推送在节点 \(node) 上连续校验失败；最近的日志：\(refusal.message)"
                ),
                cause: refusal.message
            )
        case .inboxFilling(let percent):
            Message(
                code: "inbox-filling",
                severity: .warning,
                summary: Localized(en: "the inbox for callbacks is \(percent) % full", zh: "回调收件箱已用 \(percent)%"),
                advice: Localized(
                    en:
                        "bring back the subscriber that lags most, or raise node.inbox-size and maxmemory",
                    zh: "请恢复积压最多的订阅方，或者调大 node.inbox-size 和 Redis 的 maxmemory"
                ),
                consequence: Localized(
                    en: "once it is full, that subscriber loses its oldest events",
                    zh: "收件箱满了以后，该订阅方最早的事件会被丢弃"
                )
            )
        case .inboxFailing(let node, let error, let isSpooling):
            Message(
                code: "inbox-failing",
                severity: isSpooling ? .warning : .critical,
                summary: Localized(
                    en: "node \(node) cannot use the inbox for callbacks: \(Message.inboxCause(error))",
                    zh: "节点 \(node) 无法使用回调收件箱：\(Message.inboxCause(error))"
                ),
                consequence: isSpooling ? Self.whileSpooling : Self.whileNotSpooling,
                cause: .inboxCause(error)
            )
        case .spoolFailing(let node, let error):
            Message(
                code: "inbox-failing",
                severity: .warning,
                summary: Localized(
                    en: "node \(node) could not keep events on its disk if Redis failed: \(Message.inboxCause(error))",
                    zh: "节点 \(node) 无法在磁盘上暂存事件，Redis 故障时会丢失推送：\(Message.inboxCause(error))"
                ),
                cause: .inboxCause(error)
            )
        case .fileDamaged(let node):
            Message(
                code: "events-lost",
                severity: .critical,
                summary: Localized(
                    en: "the inbox file of node \(node) was damaged, so the events in it are not delivered",
                    zh: "节点 \(node) 的收件箱文件已损坏，其中的事件不会再投递"
                ),
                advice: Localized(
                    en:
                        "check the disk; the node has begun a new file, and kept the old one in node.state as *.damaged",
                    zh: "请检查磁盘；节点已新建文件，旧文件保留在 node.state 目录，后缀为 .damaged"
                )
            )
        }
    }

    private static let whileSpooling = Localized(
        en: "meanwhile new events wait on the node's disk, and reach only subscribers with a URL",
        zh: "在此期间，新事件暂存在节点的磁盘上，只有配置了 url 的订阅方能收到"
    )

    private static let whileNotSpooling = Localized(
        en: "meanwhile pushes or deliveries fail, and WeChat gives up on a push after three attempts",
        zh: "在此期间推送或投递会失败，而微信推送三次不成功就会放弃"
    )
}
