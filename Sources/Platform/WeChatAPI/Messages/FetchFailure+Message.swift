import CurlClient
package import KeeperConfiguration
package import KeeperCore
package import Localization
import Storage

extension Message {
    /// Returns the message with the failure's rid appended, if it has one.
    ///
    /// The result is only for the node's log, and for commands that have the AppSecret. See `WeChatError.requestID`.
    package func addingRequestID(of failure: FetchFailure?) -> Message {
        guard let id = failure?.weChatError?.requestID else { return self }
        var message = self
        message.summary = Localized(en: "\(summary), rid \(id)", zh: "\(summary)，rid \(id)")
        return message
    }
}

extension FetchFailure {
    /// The message, whose advice covers every way to define an app.
    package var message: Message { message(for: nil) }

    /// The message, whose advice is only for apps of this origin.
    package func message(for origin: App.Origin?) -> Message {
        let reasonMessage = reasonMessage(for: origin)
        return isCheck ? checkMessage(because: reasonMessage) : reasonMessage
    }

    private func checkMessage(because reasonMessage: Message) -> Message {
        var message = Message(
            code: "check-failing",
            severity: .warning,
            summary: Localized(en: "cannot check the token: \(reasonMessage)", zh: "无法校验 token：\(reasonMessage)"),
            cause: reasonMessage
        )
        if [.quotaExhausted, .rateLimited].contains(weChatError?.kind) {
            message.advice = Localized(
                en: """
                    checks have their own quota, so renewals are not affected. If this keeps happening, raise \
                    wechat.watch, and look for a client that keeps reporting a valid token
                    """,
                zh: "校验接口的额度单独计算，不影响刷新。如果反复出现，请调大 wechat.watch，并排查是否有客户端不断上报有效的 token"
            )
        }
        return message
    }

    private func reasonMessage(for origin: App.Origin?) -> Message {
        switch reason {
        case .rejected(let error):
            error.message(for: origin)
        case .unexpectedResponse(let status, let byteCount):
            Message(
                code: "wechat-unexpected",
                severity: .warning,
                summary: Localized(
                    en: "unexpected response from WeChat (HTTP \(status), \(byteCount) bytes)",
                    zh: "无法识别微信的响应（HTTP \(status)，\(byteCount) 字节）"
                ),
                advice: Localized(
                    en: "check the app's base-url or wechat.base-url, and whether a proxy is intercepting requests",
                    zh: "请检查应用的 base-url 或 wechat.base-url，并确认请求没有被代理拦截"
                )
            )
        case .proxyRejected(status: CurlError.proxyLoginStatus):
            Message(
                code: "proxy-login",
                severity: .warning,
                summary: Localized(en: "the proxy rejected the login (HTTP 407)", zh: "代理认证失败（HTTP 407）"),
                advice: Localized(
                    en: "check the user name and password in wechat.proxy, and percent-encode any special characters",
                    zh: "请核对 wechat.proxy 里的用户名和密码，特殊字符需要做 URL 编码"
                )
            )
        case .proxyRejected(let status):
            Message(
                code: "proxy-rejected",
                severity: .warning,
                summary: Localized(
                    en: "the proxy did not connect to WeChat (HTTP \(status))",
                    zh: "代理未能建立到微信的连接（HTTP \(status)）"
                ),
                advice: Localized(
                    en: "see the log of wechat.proxy: it must allow the nodes to connect to WeChat, and reach WeChat",
                    zh: "请查看代理（wechat.proxy）的日志，确认已放行各节点访问微信，且代理自身能连上微信"
                )
            )
        case .unreachable(let detail):
            Message(
                code: "wechat-unreachable",
                severity: .warning,
                summary: Localized(
                    en: "cannot reach WeChat\(optional: detail, prefix: ": ")",
                    zh: "连不上微信\(optional: detail, prefix: "（curl 报错：", suffix: "）")"
                ),
                advice: Localized(
                    en: """
                        check DNS and the firewall on each node, and wechat.proxy if it is set. If token fetches time \
                        out, raise wechat.timeout first, and then consider wechat.fallback-urls
                        """,
                    zh: """
                        请检查各节点的 DNS 和防火墙；如果配置了 wechat.proxy，也请检查代理。\
                        如果是获取 token 超时，请先调大 wechat.timeout，再考虑配置容灾域名 wechat.fallback-urls
                        """
                )
            )
        case .tlsFailed(let detail):
            Message(
                code: "wechat-tls",
                severity: .warning,
                summary: Localized(
                    en: "the TLS handshake with WeChat failed\(optional: detail, prefix: ": ")",
                    zh: "与微信的 TLS 握手失败\(optional: detail, prefix: "（curl 报错：", suffix: "）")"
                ),
                advice: Localized(
                    en: """
                        check the clock, and the ca-certificates package or the file in wechat.ca. If a proxy \
                        inspects TLS, set wechat.ca
                        """,
                    zh: "请检查系统时间，以及 ca-certificates 或 wechat.ca 指定的文件；如果出口代理会解密 TLS，请配置 wechat.ca"
                )
            )
        case .noResponse(let detail):
            Message(
                code: "wechat-no-response",
                severity: .warning,
                summary: Localized(
                    en: "WeChat did not respond\(optional: detail, prefix: ": ")",
                    zh: "请求已发出，但微信没有响应\(optional: detail, prefix: "（curl 报错：", suffix: "）")"
                ),
                advice: Localized(
                    en: "if this keeps happening, check the network, raise wechat.timeout or set wechat.fallback-urls",
                    zh: "如果反复出现，请检查网络、调大 wechat.timeout，或配置容灾域名 wechat.fallback-urls"
                )
            )
        case .lateAnnouncement:
            Message(
                code: "late-announcement",
                severity: .warning,
                summary: Localized(
                    en: "the write to storage timed out, so WeChat was not called",
                    zh: "写入存储超时，本次没有请求微信"
                ),
                advice: Localized(
                    en: "run `wxkeeper check --live --config FILE`",
                    zh: "请运行 `wxkeeper check --live --config FILE`"
                )
            )
        case .awaitsRotation:
            Message(
                code: "awaits-rotation",
                severity: .info,
                summary: Localized(
                    en: "the token is invalid, and the last one was replaced too recently to fetch another",
                    zh: "token 已失效，但距上次刷新时间太短，暂时不能再次获取"
                )
            )
        case .notReplicated:
            StoreRejection.redis(.notReplicated).message
        case .announcementRejected(let rejection), .waitDenied(let rejection):
            rejection.message
        case .needsStore:
            Message(
                code: "classic-needs-redis",
                severity: .info,
                summary: Localized(
                    en: "a classic token cannot be fetched without Redis",
                    zh: "Redis 恢复前无法获取普通版 token"
                ),
                advice: Localized(
                    en: "restore Redis. \(Localized.switchToStable(origin: origin))",
                    zh: "请恢复 Redis。\(Localized.switchToStable(origin: origin))"
                )
            )
        case .otherAccount:
            Message(
                code: "other-account",
                severity: .info,
                summary: Localized(
                    en: "the existing one was fetched with a different corpid, secret or base-url",
                    zh: "现有凭证是用另一组 corpid、secret 或 base-url 获取的"
                ),
                advice: .alignNodes(origin: origin)
            )
        case .appRemoved:
            Message(
                code: "app-removed",
                severity: .info,
                summary: Localized(
                    en: "the app has just been removed or moved to another account",
                    zh: "该应用刚被删除，或已改用其他账号"
                )
            )
        }
    }
}
