package import KeeperCore
package import Localization

/// Responses to requests for tokens, tickets and signatures.
extension Message {
    // MARK: Reads

    /// `app` is the label of the app that the credential belongs to.
    package static func tokenUnavailable(
        _ credential: CredentialID,
        app: String,
        wait: Duration,
        cause: Message?
    ) -> Message {
        let noun = credential.isTicket ? "ticket" : "access_token"
        return Message(
            code: "token-unavailable",
            severity: .info,
            summary: Localized(
                en: "the \(noun) for \(app) is not available yet (retrying in \(wait))\(optional: cause, prefix: ": ")",
                zh: "暂时拿不到 \(app) 的 \(noun)（\(wait)后重试）\(optional: cause, prefix: "：")"
            ),
            cause: cause
        )
    }

    package static let wrongGrantType = Message(
        code: "grant-type",
        severity: .info,
        summary: Localized(en: "invalid grant_type", zh: "grant_type 不正确"),
        advice: Localized(en: "use client_credential", zh: "请填 client_credential")
    )

    /// Unlike `tokenUnavailable`, this promises no retry, and the current credential may well be valid.
    static func forcedRefreshFailed(_ credential: CredentialID, app: String, wait: Duration, cause: Message) -> Message
    {
        let noun = credential.isTicket ? "ticket" : "access_token"
        return Message(
            code: "forced-refresh-failed",
            severity: .info,
            summary: Localized(
                en: "could not refresh the \(noun) for \(app) (try again in \(wait)): \(cause)",
                zh: "未能刷新 \(app) 的 \(noun)（请 \(wait)后重试）：\(cause)"
            ),
            cause: cause
        )
    }

    package static func ticketRefreshTooSoon(wait: Duration) -> Message {
        Message(
            code: "refresh-too-soon",
            severity: .info,
            summary: Localized(en: "the ticket was fetched too recently or too often", zh: "ticket 刚刚获取过，或获取次数过多"),
            advice: Localized(en: "try again in \(wait)", zh: "请 \(wait)后重试")
        )
    }

    package static func unknownTicketType(in field: String, known: [TicketType]) -> Message {
        let list = known.map(\.rawValue).joined(separator: ", ")
        return Message(
            code: "ticket-type",
            severity: .warning,
            summary: Localized(en: "\(field) must be one of \(list)", zh: "\(field) 必须是以下之一：\(list)")
        )
    }

    package static func ticketNotConfigured(_ type: TicketType, app: AppID) -> Message {
        let name = type.rawValue
        return Message(
            code: "ticket-not-configured",
            severity: .warning,
            summary: Localized(en: "the \(name) ticket is not enabled for \(app)", zh: "\(app) 未启用 \(name) ticket"),
            advice: Localized(
                en: "add \(name) to the app's \"tickets\" list",
                zh: "请把 \(name) 加入该应用的 tickets"
            ) + .howToChange(app: "\(app)", option: "--tickets")
        )
    }

    // MARK: Signatures for the JS-SDK

    package static let urlInvalid = Message(
        code: "url-invalid",
        severity: .info,
        summary: Localized(
            en: "url is not an http or https URL with a plain host name",
            zh: "url 不是有效的 http 或 https 页面地址"
        ),
        advice: Localized(
            en: "send the page's location.href, URL-encoded once",
            zh: "请传入页面的 location.href，并只做一次 URL 编码"
        )
    )

    package static let urlNotEncoded = Message(
        code: "url-not-encoded",
        severity: .info,
        summary: Localized(
            en: "url does not look encoded, so it is unclear which parameters and escapes belong to the page",
            zh: "url 没有完整编码，无法判断其中的参数和转义字符是否属于页面地址"
        ),
        advice: Localized(
            en: "URL-encode the entire value, including : and /",
            zh: "请对整个地址做 URL 编码，包括 : 和 /"
        )
    )

    package static let urlSmuggled = Message(
        code: "url-smuggled",
        severity: .warning,
        summary: Localized(
            en: "the page's URL contains &url=, so the signature could be used for another page",
            zh: "页面地址中含有 &url=，签名可能被其他页面冒用"
        ),
        advice: Localized(en: "rename that parameter", zh: "请给该参数换个名字")
    )

    package static func domainNotAllowed(host: String, app: AppID) -> Message {
        Message(
            code: "domain-not-allowed",
            severity: .warning,
            summary: Localized(
                en: "the page's host is not listed in js-domains for \(app)",
                zh: "页面的域名不在 \(app) 的 js-domains 中"
            ),
            advice: Localized(en: "add it if the site is yours", zh: "如果是自己的域名，请添加进去")
                + .howToChange(app: "\(app)", option: "--js-domains"),
            quote: host
        )
    }

    // MARK: Refreshes

    package static func refreshTooSoon(wait: Duration) -> Message {
        Message(
            code: "refresh-too-soon",
            severity: .info,
            summary: Localized(
                en: "the token was replaced too recently or too often",
                zh: "access_token 刚刚更换过，或更换次数过多"
            ),
            advice: Localized(
                en: "use the one from GET /token, or try again in \(wait)",
                zh: "请使用 GET /token 返回的值，或 \(wait)后重试"
            )
        )
    }

    package static let refreshNoLeader = Message(
        code: "refresh-no-leader",
        severity: .info,
        summary: Localized(en: "timed out waiting for a leader", zh: "暂时没有 leader"),
        advice: Localized(
            en: "try again, and check Redis if it keeps happening",
            zh: "请重试；如果持续出现，请检查 Redis"
        )
    )

    package static let refreshTimedOut = Message(
        code: "refresh-timed-out",
        severity: .info,
        summary: Localized(
            en: "the leader did not respond in time, but may still replace the token",
            zh: "leader 没有及时响应，access_token 仍可能被更换"
        ),
        advice: Localized(en: "try again", zh: "请重试")
    )

    package static let refreshQueueFull = Message(
        code: "refresh-queue-full",
        severity: .info,
        summary: Localized(en: "too many callers are waiting for a refresh", zh: "等待刷新的请求过多"),
        advice: Localized(en: "try again", zh: "请稍后重试")
    )

    package static let refreshAppUnknown = Message(
        code: "refresh-app-unknown",
        severity: .info,
        summary: Localized(en: "this app is not configured on the leader", zh: "leader 没有配置该应用"),
        advice: Localized(en: "configure the same apps on every node", zh: "请保持各节点的 apps 一致")
    )

    package static let secretUnknown = Message(
        code: "secret-unknown",
        severity: .warning,
        summary: Localized(en: "invalid appsecret", zh: "secret 不正确"),
        advice: Localized(
            en: """
                send a wxkeeper client key as the secret, and check that it was not revoked. If the program has to \
                send the AppSecret, set drop-in: appsecret for this app
                """,
            zh: "请在 secret 中填 wxkeeper 的客户端密钥，并确认它未被吊销；如果程序只能填 AppSecret，请给该应用配置 drop-in: appsecret"
        ) + .howToChange(option: "--drop-in")
    )

    package static func keyAmbiguous(client: String) -> Message {
        Message(
            code: "key-ambiguous",
            severity: .warning,
            summary: Localized(
                en: "client \(client) has access to several apps with this corpid",
                zh: "客户端 \(client) 可以访问该企业的多个应用，无法确定是哪一个"
            ),
            advice: Localized(
                en: "create a separate client for each WeCom app",
                zh: "请为每个企业微信应用单独配置一个客户端"
            )
        )
    }

    package static let tokenUnknown = Message(
        code: "token-unknown",
        severity: .info,
        summary: Localized(
            en: "invalid credential, access_token is invalid or not latest",
            zh: "access_token 无效或不是最新的"
        ),
        advice: Localized(en: "get a new one from wxkeeper", zh: "请从 wxkeeper 重新获取")
    )

    package static let notAPeer = Message(
        code: "not-a-peer",
        severity: .warning,
        summary: Localized(en: "the request is not from a node in this cluster", zh: "请求不是本集群的节点发出的"),
        advice: Localized(
            en: "configure the same cluster.name and cluster.secret on every node",
            zh: "请确认各节点的 cluster.name 和 cluster.secret 一致"
        )
    )

    static func appHasNoToken(_ app: AppID) -> Message {
        Message(
            code: "app-without-token",
            severity: .info,
            summary: Localized(
                en: "app \(app) has no token, because it is set to api: none",
                zh: "应用 \(app) 设置了 api: none，没有 token"
            ),
            advice: Localized(
                en: "if it needs one, run `wxkeeper app set \(app) --unset api`, or change the configuration file",
                zh: "如果需要 token，请运行 `wxkeeper app set \(app) --unset api`，或修改配置文件"
            )
        )
    }
}
