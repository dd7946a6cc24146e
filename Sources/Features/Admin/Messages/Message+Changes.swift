import Basics
import HTTPServer
import KeeperConfiguration
package import KeeperCore
package import KeeperRegistry
package import Localization

/// The reasons for rejecting a change to an app or a client.
extension Message {
    /// Each error in the list names its configuration key.
    package static func changeInvalid(_ errors: [Localized]) -> Message {
        let english = errors.map { $0.text(in: .english) }.joined(separator: "\n")
        let chinese = errors.map { $0.text(in: .chinese) }.joined(separator: "\n")
        return Message(
            code: "change-invalid",
            severity: .info,
            summary: Localized(
                en: "nothing was changed:\n\(verbatim: english)",
                zh: "内容有误，未做任何修改：\n\(verbatim: chinese)"
            )
        )
    }

    package static let settingsRequired = Message(
        code: "settings-required",
        severity: .info,
        summary: Localized(en: "the body is not a JSON object", zh: "请求体不是 JSON 对象"),
        advice: Localized(
            en: #"send the settings as an object, such as {"apps":"all","can":["read"]}"#,
            zh: #"请用 JSON 提交配置，例如 {"apps":"all","can":["read"]}"#
        )
    )

    /// Gives the position, counted from 1, instead of the number, which may be a secret.
    static func numberUnsupported(atByte position: Int) -> Message {
        Message(
            code: "number-unsupported",
            severity: .info,
            summary: Localized(
                en: "the number at byte \(position) of the body has too many digits or is out of range",
                zh: "请求体第 \(position) 个字节处的数字位数过多或超出范围"
            ),
            advice: Localized(
                en: "use at most 38 digits for an integer and 15 significant digits otherwise, or send a string",
                zh: "整数最多 38 位，小数最多 15 位有效数字，也可以改用字符串"
            )
        )
    }

    /// Omits the name, in case the caller pasted a key there by mistake.
    package static func noSuchItem(like item: DirectoryItem) -> Message {
        guard case .client = item else { return .appNotFound }
        return Message(
            code: "no-such-client",
            severity: .info,
            summary: Localized(en: "there is no client with this id", zh: "没有这个客户端"),
            advice: Localized(
                en: "run `wxkeeper client list` to see the ids",
                zh: "可以用 `wxkeeper client list` 查看客户端 id"
            )
        )
    }

    static func clientMayExist(on nodes: [NodeName]) -> Message {
        Message(
            code: "no-such-client",
            severity: .info,
            summary: Localized(
                en: "this node has no client with this id, but the configuration is different on \(list: nodes)",
                zh: "本节点没有这个客户端，但 \(list: nodes) 的配置与本节点不一致"
            ),
            advice: Localized(
                en: "its keys may still work there, so revoke it on those nodes",
                zh: "它的密钥在这些节点上可能仍然有效，请到对应节点上吊销"
            )
        )
    }

    static func clientMayExist(onUnreachable nodes: [NodeName]) -> Message {
        Message(
            code: "no-such-client",
            severity: .info,
            summary: Localized(
                en: "this node has no client with this id, but it can reach neither Redis nor \(list: nodes)",
                zh: "本节点没有这个客户端，但目前连不上 Redis，也连不上 \(list: nodes)"
            ),
            advice: Localized(
                en: "if the client was added recently, revoke it on another node",
                zh: "如果该客户端是最近添加的，请到其他节点上吊销"
            )
        )
    }

    package static func definedInFile(_ item: DirectoryItem) -> Message {
        let advice =
            switch item {
            case .app:
                Localized(
                    en: """
                        edit the file and reload every node. To manage the app with commands instead, see "Move an app \
                        out of the file" in docs/reference/admin.md
                        """,
                    zh: "请修改配置文件，再重新加载所有节点。如果想改用命令管理，请参阅 docs/zh/reference/admin.md 的“把应用移出配置文件”"
                )
            case .client:
                Localized(
                    en: """
                        edit the file and reload every node. Or add another client with `wxkeeper client add`, switch \
                        to its key, and then revoke this one
                        """,
                    zh: "请修改配置文件，再重新加载所有节点；也可以先用 `wxkeeper client add` 另建一个客户端，换用新密钥后再吊销它"
                )
            }
        return Message(
            code: "defined-in-file",
            severity: .info,
            summary: Localized(
                en: "\(item) is defined in the configuration file or the environment",
                zh: "\(item) 来自配置文件或环境变量"
            ),
            advice: advice
        )
    }

    package static func alreadyExists(_ item: DirectoryItem) -> Message {
        Message(
            code: "already-exists",
            severity: .info,
            summary: Localized(en: "\(item) already exists", zh: "\(item) 已存在"),
            advice: Localized(en: "update the existing one, or choose a different name", zh: "请直接修改它，或换一个名称")
        )
    }

    static func alreadyExists(_ item: DirectoryItem, with difference: ClientDifference) -> Message {
        func text(of value: JSONValue?) -> Localized {
            guard let value else { return Localized(en: "unset", zh: "未设置") }
            let json = String(utf8: JSON.encode(value))
            return Localized(en: "\(json)", zh: "\(json)")
        }

        var clauses = difference.settings.map { setting in
            let existing = text(of: setting.existing)
            let requested = text(of: setting.requested)
            return Localized(
                en: "\(setting.name) is \(existing) instead of \(requested)",
                zh: "\(setting.name) 现在是 \(existing)，请求的是 \(requested)"
            )
        }
        if difference.hasOtherKey {
            clauses.append(Localized(en: "its key has another hash", zh: "密钥与该哈希不符"))
        }
        let english = clauses.map { $0.text(in: .english) }.joined(separator: "; ")
        let chinese = clauses.map { $0.text(in: .chinese) }.joined(separator: "；")

        var message = alreadyExists(item)
        message.summary = Localized(
            en: "\(message.summary), and differs: \(verbatim: english)",
            zh: "\(message.summary)，且与请求不一致：\(verbatim: chinese)"
        )
        return message
    }

    package static let versionConflict = Message(
        code: "version-conflict",
        severity: .info,
        summary: Localized(
            en: "the entry has been changed or removed since the version in If-Match",
            zh: "该项已被他人修改或删除，与 If-Match 中的版本不一致"
        ),
        advice: Localized(en: "get the current version, then retry your change", zh: "请重新读取后再修改")
    )

    static let adminKeyRequired = Message(
        code: "admin-key-required",
        severity: .info,
        summary: Localized(
            en: "a console session is not enough to add, edit, suspend or revoke an admin, or to rotate its key",
            zh: "添加、修改、暂停、吊销管理员或更换管理员密钥，需要再次验证身份"
        ),
        advice: Localized(
            en: "enter your admin key again, or send it as `Authorization: Bearer KEY`",
            zh: "请重新输入管理员密钥，或通过 `Authorization: Bearer KEY` 发送"
        )
    )

    package static func lastAdmin(_ item: DirectoryItem) -> Message {
        Message(
            code: "last-admin",
            severity: .info,
            summary: Localized(en: "\(item) is the last admin", zh: "\(item) 是最后一个管理员"),
            advice: Localized(
                en: """
                    first add another admin, who is not suspended and has no until date, or use --force \
                    (?force=true); without an admin, you can only add one in the configuration file
                    """,
                zh: "请先添加另一个长期有效且未被暂停的管理员。确需操作请加 --force（?force=true），之后只能通过配置文件恢复管理员"
            )
        )
    }

    static let keyTaken = Message(
        code: "key-taken",
        severity: .info,
        summary: Localized(
            en: "the key with this hash already belongs to a client, or has been revoked or rotated",
            zh: "该哈希对应的密钥已在使用，或者已被吊销、更换"
        ),
        advice: Localized(
            en: "generate a new key; this request has changed nothing, so it has ended no old key",
            zh: "请重新生成一个密钥。本次请求没有做任何修改，也没有让旧密钥失效"
        )
    )

    static func keyDiffers(_ item: DirectoryItem) -> Message {
        Message(
            code: "key-differs",
            severity: .info,
            summary: Localized(en: "\(item) already has a different key", zh: "\(item) 当前的密钥与该哈希不符"),
            advice: Localized(
                en: "omit the hash to keep that key. To use the new one, rotate the client's key with this hash",
                zh: "如要保留现有密钥，请去掉哈希；如要改用新密钥，请在更换密钥（rotate）时指定该哈希"
            )
        )
    }

    package static func tooManyKeys(_ item: DirectoryItem, count: Int) -> Message {
        Message(
            code: "too-many-keys",
            severity: .info,
            summary: Localized(en: "\(item) already has \(count) valid keys", zh: "\(item) 已有 \(count) 个有效密钥"),
            advice: Localized(
                en: "wait for an old key to expire, or rotate with a grace period of 0s to revoke all old keys",
                zh: "请等旧密钥到期，或把宽限期设为 0s，让旧密钥全部立即失效"
            )
        )
    }

    package static func directoryFull(count: Int) -> Message {
        Message(
            code: "directory-full",
            severity: .info,
            summary: Localized(en: "the limit of \(count) has been reached", zh: "数量已达上限 \(count)"),
            advice: Localized(en: "remove unused apps or clients", zh: "请先删除不再使用的应用或客户端")
        )
    }

    static let declareSameApp = Localized(en: "use --same-app (?same_app=true)", zh: "请加 --same-app（?same_app=true）")

    /// `remedy` says how to keep what the name already has.
    package static func nameInUse(_ name: ReusedName, ifSameApp remedy: Localized) -> Message {
        let listed = Localized(
            en: ". These clients still list it, so take it out of their apps: \(list: name.clients)",
            zh: "。以下客户端的 apps 里还有它，请先去掉：\(list: name.clients)"
        )
        let listOfDefault = Localized(
            en: ". For default, follow \"Reuse a name\" in docs/reference/teams.md before you change the app",
            zh: "。default 客户端请先按 docs/zh/reference/teams.md 的“名称转给其他团队”处理，再修改应用"
        )
        let waiting = Localized(
            en: """
                . These subscribers still have waiting events, so discard them in the console or with \
                POST /operate/events/discard: \(list: name.backlogs)
                """,
            zh: "。以下订阅方还有积压，请先在控制台或用 POST /operate/events/discard 清空：\(list: name.backlogs)"
        )
        let chats = Localized(
            en: """
                . These teams in alarms.teams still list it: \(list: name.teams). On every node, take the name out of \
                their apps and reload. Remove a team that has no other app. List the name for the new team only after \
                you add the app
                """,
            zh: """
                。alarms.teams 里以下团队的 apps 还有它：\(list: name.teams)。\
                请先在每个节点上去掉该名称并重新加载，没有其他应用的团队请整个删掉。\
                添加应用之后，再把名称写进新团队的 apps
                """
        )
        var summary = Localized(
            en: "the name \(name.app) has belonged to another WeCom app",
            zh: "名称 \(name.app) 之前属于另一个企业微信应用"
        )
        if !name.clients.isEmpty {
            summary = summary + listed
        }
        if name.clients.contains(Client.defaultID) {
            summary = summary + listOfDefault
        }
        if !name.backlogs.isEmpty {
            summary = summary + waiting
        }
        if !name.teams.isEmpty {
            summary = summary + chats
        }
        return Message(
            code: "name-in-use",
            severity: .info,
            summary: summary,
            advice: Localized(
                en: "free the name as described, or choose another one. If it is the same app as before, \(remedy)",
                zh: "请按上述方法清理，或者换一个名称。如果就是原来那个应用，\(remedy)"
            )
        )
    }

    /// Omits the cause's advice, which assumes that the secret is already in use.
    package static func newSecretRejected(cause: Message) -> Localized {
        Localized(
            en: "\(cause); check the appid, and copy the secret again from WeChat's console",
            zh: "\(cause)。请核对 appid，并从微信后台重新复制 AppSecret"
        )
    }

    package static func secretUnchecked(cause: Message) -> Message {
        Message(
            code: "secret-unchecked",
            severity: .info,
            summary: Localized(
                en: "nothing was changed, because the secret could not be verified with WeChat: \(cause)",
                zh: "无法向微信验证 AppSecret，未做任何修改：\(cause)"
            ),
            consequence: Localized(
                en: "to save the change without verification, use --force (?force=true)",
                zh: "如需跳过验证直接保存，请加 --force（?force=true）"
            ),
            cause: cause
        )
    }

    /// Omits the cause's advice to set `api: classic`, because the app would already have that setting.
    package static func secretUnverifiable(cause: Message) -> Message {
        var message = Message(
            code: "secret-unverifiable",
            severity: .info,
            summary: Localized(
                en: "nothing was changed, because the secret could not be verified with stable_token: \(cause)",
                zh: "无法通过 stable_token 验证 AppSecret，未做任何修改：\(cause)"
            ),
            advice: Localized(
                en: "use --force (?force=true) to save it anyway. The AppSecret then stays unchecked",
                zh: "请加 --force（?force=true）直接保存。这样不会验证 AppSecret，请自行核对"
            )
        )
        message.errcode = cause.errcode
        return message
    }

    package static func changeFailed(cause: Message) -> Message {
        Message(
            code: "change-failed",
            severity: .warning,
            summary: Localized(en: "nothing was changed: \(cause)", zh: "未做任何修改：\(cause)"),
            advice: Localized(
                en: """
                    try again when the console shows that the problem is resolved. In a cluster, this change needs \
                    Redis and a disk, so another node (--url) may be able to make it now
                    """,
                zh: "请在控制台显示恢复后重试。集群中这项修改需要 Redis 和磁盘都可用，也可以用 --url 换一个节点试试"
            ),
            cause: cause
        )
    }

    package static let changeUnconfirmed = Message(
        code: "change-unconfirmed",
        severity: .warning,
        summary: Localized(
            en: "the change may have been applied, but Redis or this node's disk has not confirmed the write",
            zh: "修改可能已经生效，但 Redis 或本节点的磁盘没有确认"
        ),
        advice: Localized(
            en: """
                check the list, and retry if the change is missing; if a new client is already listed, rotate its key \
                to obtain one
                """,
            zh: "请查看列表，未生效再重试。如果新客户端已在列表中，更换一次密钥即可拿到新密钥"
        )
    )

    package static let tooManyChanges = Message(
        code: "too-many-changes",
        severity: .info,
        summary: Localized(en: "too many changes are in progress", zh: "同时进行的修改过多"),
        advice: Localized(en: "wait for them to finish", zh: "请等待之前的请求返回")
    )
}
