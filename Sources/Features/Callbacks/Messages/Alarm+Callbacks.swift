package import Alarms
package import KeeperConfiguration
package import KeeperCore
package import Localization

extension Alarm {
    /// The subscriber's oldest event has been waiting for over a minute, or an event cannot be decrypted.
    package static func eventsWaiting(
        _ subscriber: Subscriber.ID,
        count: Int,
        age: Duration,
        _ cause: Message?
    ) -> Alarm {
        let alarm = Alarm(
            .eventsWaiting,
            name: subscriber.description,
            isUrgent: true,
            severity: .warning,
            summary: Localized(
                en: """
                    events for subscriber \(subscriber) have been waiting for up to \(age) (\(count) in total)\
                    \(optional: cause, prefix: ": ")
                    """,
                zh: "订阅方 \(subscriber) 积压了 \(count) 个事件，最早的已等待 \(age)\(optional: cause, prefix: "：")"
            ),
            advice: Localized(
                en: """
                    check that the subscriber is running, keeps up with the load, and acknowledges the events it pulls
                    """,
                zh: "请确认该程序正在运行、处理速度跟得上，且拉取事件后调用了 /events/ack"
            ),
            consequence: Localized(en: "events are kept for 14 days", zh: "事件最多保留 14 天"),
            cause: cause
        )
        return alarm.owned(by: subscriber)
    }

    /// The node does not deliver to a subscriber, because its `subscriber-networks` no longer allow the URL.
    static func subscriberBlocked(_ subscriber: Subscriber, on node: NodeName) -> Alarm {
        let cause = DeliveryFailure.blocked
        let url = subscriber.destination.label
        let retention = Localized(en: "events are kept for 14 days", zh: "事件最多保留 14 天")
        let alarm = Alarm(
            .subscriberBlocked,
            name: subscriber.id.description,
            severity: .critical,
            summary: Localized(
                en: "node \(node) has stopped delivering to subscriber \(subscriber.id) at \(url): \(cause.message)",
                zh: "节点 \(node) 已停止向订阅方 \(subscriber.id)（\(url)）投递：\(cause.message)"
            ),
            advice: cause.advice,
            consequence: subscriber.replies == .only ? nil : retention
        )
        return alarm.owned(by: subscriber.id)
    }

    /// Events were dropped in the last hour because of the size or age limit.
    package static func eventsLost(_ subscriber: Subscriber.ID, count: Int) -> Alarm {
        let alarm = Alarm(
            .eventsLost,
            name: subscriber.description,
            isUrgent: true,
            severity: .critical,
            summary: Localized(
                en: """
                    \(subscriber) has lost events (\(count)): a node reached node.inbox-size, or they expired after \
                    14 days
                    """,
                zh: "订阅方 \(subscriber) 丢失了 \(count) 个事件：积压超过了 node.inbox-size，或者等待超过 14 天"
            ),
            advice: Localized(
                en: "restore the subscriber, or discard its backlog; raise node.inbox-size to allow a larger backlog",
                zh: "请恢复该程序，或者清空它的积压；调大 node.inbox-size 可以容纳更多积压"
            )
        )
        return alarm.owned(by: subscriber)
    }

    /// A node has been down for a minute, and its inbox holds events that are not in Redis.
    package static func eventsStranded(_ node: NodeName, count: Int) -> Alarm {
        Alarm(
            .eventsWaiting,
            name: node.rawValue,
            isUrgent: true,
            severity: .warning,
            summary: Localized(
                en: "node \(node) is not running, and its disk holds events that are not in Redis (\(count))",
                zh: "节点 \(node) 没有在运行，它的磁盘上有 \(count) 个事件不在 Redis 里"
            ),
            advice: Localized(
                en: """
                    start a node with its node.state directory; if the disk is lost, run \
                    `wxkeeper node remove \(node) --force`
                    """,
                zh: "请用它的 node.state 目录启动一个节点；如果磁盘已经损毁，请执行 `wxkeeper node remove \(node) --force`"
            )
        )
    }

    /// A pull subscriber has used up its share of Redis, so new events stay on the nodes' disks.
    package static func queueFull(_ subscriber: Subscriber.ID) -> Alarm {
        let alarm = Alarm(
            .inboxFilling,
            name: subscriber.description,
            severity: .warning,
            summary: Localized(
                en: "the Redis queue for subscriber \(subscriber) is full",
                zh: "订阅方 \(subscriber) 在 Redis 里的队列已满"
            ),
            advice: Localized(
                en: """
                    check that the subscriber is running and acknowledges the events it pulls, or raise \
                    cluster.redis-budget
                    """,
                zh: "请确认该程序正在运行，且拉取事件后调用了 /events/ack；也可以调大 cluster.redis-budget"
            ),
            consequence: Localized(
                en: "new events are kept on the nodes' disks until the queue has space",
                zh: "后续事件暂存在各节点的磁盘上，队列有空位后才能拉取"
            )
        )
        return alarm.owned(by: subscriber)
    }

    /// This node cannot queue events in Redis, even though the token store is working.
    package static func queueFailing(_ node: NodeName, _ error: StoreError) -> Alarm {
        Alarm(
            .inboxFailing,
            severity: .warning,
            summary: Localized(
                en: "node \(node) cannot queue events in Redis: \(Message.inboxCause(error))",
                zh: "节点 \(node) 无法把事件写入 Redis 队列：\(Message.inboxCause(error))"
            ),
            consequence: queueOutageConsequence,
            cause: .inboxCause(error)
        )
    }

    /// Redis ran out of memory, so the node deleted the queues and paused queuing for ten minutes.
    package static func queueSuspended(_ node: NodeName) -> Alarm {
        Alarm(
            .inboxFailing,
            severity: .warning,
            summary: Localized(
                en: """
                    Redis ran out of memory, so node \(node) emptied the event queues and paused them for ten \
                    minutes
                    """,
                zh: "Redis 内存已满，节点 \(node) 已清空事件队列，十分钟内不再写入"
            ),
            advice: Localized(
                en: "raise maxmemory, or lower cluster.redis-budget; restart the node to resume immediately",
                zh: "请调大 maxmemory，或者调小 cluster.redis-budget；重启节点可以立即恢复写入"
            ),
            consequence: queueOutageConsequence
        )
    }

    /// The inbox is at least half full.
    package static func inboxFilling(_ node: NodeName, percent: Int) -> Alarm {
        Alarm(
            .inboxFilling,
            severity: .warning,
            summary: Localized(
                en: "undelivered events use \(percent)% of node.inbox-size on node \(node)",
                zh: "节点 \(node) 上积压的事件已占 node.inbox-size 的 \(percent)%"
            ),
            advice: Localized(
                en: "restore the subscriber with the largest backlog, or raise node.inbox-size",
                zh: "请恢复积压最多的订阅方，或者调大 node.inbox-size"
            ),
            consequence: Localized(
                en: "when the limit is reached, that subscriber's oldest events are dropped",
                zh: "达到上限后，该订阅方最早的事件会被丢弃"
            )
        )
    }

    /// The node cannot store pushes, and so does not acknowledge them.
    package static func inboxFailing(_ node: NodeName, _ error: StoreError) -> Alarm {
        // The name distinguishes this from the Redis alarms, which are of the same kind.
        Alarm(
            .inboxFailing,
            name: "inbox",
            severity: .critical,
            summary: Localized(
                en: "node \(node) cannot store events on its disk: \(Message.inboxCause(error))",
                zh: "节点 \(node) 无法把事件写入磁盘：\(Message.inboxCause(error))"
            ),
            consequence: Localized(
                en: "the node cannot acknowledge pushes, and WeChat gives up after three attempts",
                zh: "该节点不会应答推送，而微信推送三次不成功就会放弃"
            ),
            cause: .inboxCause(error)
        )
    }

    /// A node restarted with a new inbox, and the old one held events that are not in Redis.
    package static func inboxReplaced(_ node: NodeName, count: Int) -> Alarm {
        Alarm(
            .eventsLost,
            name: node.rawValue,
            isUrgent: true,
            severity: .critical,
            summary: Localized(
                en: "node \(node) started with a new inbox, and events were left in the old one (\(count))",
                zh: "节点 \(node) 使用了新的 inbox.sqlite，旧文件里还有 \(count) 个事件没有投递"
            ),
            advice: Localized(
                en: "if its old node.state directory still exists, start a node with it",
                zh: "如果原来的 node.state 目录还在，请用它启动一个节点"
            )
        )
    }

    /// The node found a damaged or replaced inbox in the last hour, and recovered the readable events.
    package static func fileDamaged(_ node: NodeName) -> Alarm {
        Alarm(
            .eventsLost,
            isUrgent: true,
            severity: .critical,
            summary: Localized(
                en: "inbox.sqlite on node \(node) was corrupted or replaced, so events may have been lost",
                zh: "节点 \(node) 的 inbox.sqlite 已损坏或被替换，可能丢失了事件"
            ),
            advice: Localized(
                en: """
                    check the disk; the node recovered the readable events and kept the file in node.state as *.damaged
                    """,
                zh: "请检查磁盘；节点已恢复能读出的事件，原文件保留在 node.state 目录，后缀为 .damaged"
            )
        )
    }

    private static let queueOutageConsequence = Localized(
        en: "until then, events stay on the node's disk and are delivered only to subscribers with a URL",
        zh: "在此期间，事件只保存在该节点的磁盘上，只有配置了 url 的订阅方能收到"
    )
}
