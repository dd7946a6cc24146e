package import Basics
package import Localization

/// The gateway's messages about user logins and keyless calls.
extension Message {
    package static func loginRepeatsParameter(client: String) -> Message {
        Message(
            code: "login.repeated",
            severity: .info,
            summary: Localized(
                en: "a login request from client \(client) has a duplicate parameter and was not forwarded",
                zh: "客户端 \(client) 的登录请求里有重复的参数，未转发"
            ),
            advice: Localized(
                en: "send each parameter once, and URL-encode the user's code",
                zh: "每个参数只能出现一次，用户的 code 要做 URL 编码"
            )
        )
    }

    package static func loginToWeCom(client: String) -> Message {
        Message(
            code: "login.wecom",
            severity: .info,
            summary: Localized(
                en: "client \(client) specified a WeCom app, which does not support login through /sns/",
                zh: "客户端 \(client) 指定的是企业微信应用，不能通过 /sns/ 登录"
            ),
            advice: Localized(
                en: "\(addGatewayClient), and use /cgi-bin/auth/getuserinfo or /cgi-bin/miniprogram/jscode2session",
                zh: "\(addGatewayClient)，改用 /cgi-bin/auth/getuserinfo 或 /cgi-bin/miniprogram/jscode2session"
            )
        )
    }

    package static func loginResponseUnexpected(status: Int) -> Message {
        Message(
            code: "login.not-json",
            severity: .info,
            summary: Localized(
                en: """
                    WeChat or a proxy responded to the login with HTTP \(status) instead of WeChat's JSON, so the code \
                    may have been used
                    """,
                zh: "登录请求收到的不是微信的正常响应（HTTP \(status)），code 可能已被使用"
            ),
            advice: Localized(
                en: "ask the user to log in again; if the problem persists, run `wxkeeper check --live --config FILE`",
                zh: "请让用户重新登录；如果持续出现，请执行 `wxkeeper check --live --config FILE`"
            )
        )
    }

    package static func keylessRedirected(address: IPAddress, permission: String) -> Message {
        Message(
            code: "keyless.redirected",
            severity: .info,
            summary: Localized(
                en: "a call without a key from \(address) was redirected to WeChat",
                zh: "来自 \(address) 的请求不带密钥，已重定向到微信"
            ),
            advice: Localized(
                en: """
                    follow the redirect; to have wxkeeper forward these calls instead, add a separate client with the \
                    \(permission) permission and this address in its "from" list, and list any load balancer in \
                    node.trusted-proxies. A request that passes through two proxies may still be redirected (see \
                    docs/reference/gateway.md#login)
                    """,
                zh: """
                    请跟随重定向；如需由 wxkeeper 转发，请单独建一个有 \(permission) 权限的客户端，from 填该地址，\
                    负载均衡要加入 node.trusted-proxies。经过两层代理的请求仍可能被重定向，详见 docs/zh/reference/gateway.md
                    """
            )
        )
    }

    static func keylessCallTooLarge(maxCount: Int, maxBytes: Int) -> Message {
        Message(
            code: "gateway.keyless-too-large",
            severity: .info,
            summary: Localized(
                en: "a call without a key may have at most \(maxCount) parameters, of \(maxBytes) bytes in total",
                zh: "不带密钥的调用最多 \(maxCount) 个参数，总长不超过 \(maxBytes) 字节"
            )
        )
    }

    package static func keylessRateLimited(address: IPAddress, callsPerSecond: Int) -> Message {
        Message(
            code: "keyless.rate-limited",
            severity: .warning,
            summary: Localized(
                en: "\(address) is sending more than \(callsPerSecond) calls per second without a key",
                zh: "\(address) 不带密钥的请求超过每秒 \(callsPerSecond) 次"
            ),
            advice: Localized(
                en: "reduce the rate, or send these calls directly to WeChat",
                zh: "请降低频率，或让这些请求直接访问微信"
            )
        )
    }

    package static func loginWithoutSecret(app: String) -> Message {
        Message(
            code: "login.no-secret",
            severity: .info,
            summary: Localized(
                en: "app \(app) has no AppSecret, which logins need",
                zh: "应用 \(app) 没有配置 AppSecret，无法登录"
            ),
            advice: Localized(
                en: "run `wxkeeper app set-secret \(app)`, or set its secret in the configuration file",
                zh: "请执行 `wxkeeper app set-secret \(app)`，或在配置文件里填写它的 secret"
            )
        )
    }
}
