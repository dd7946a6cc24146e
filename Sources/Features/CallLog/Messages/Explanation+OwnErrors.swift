package import Localization

extension Explanation {
    /// Explains a failure that is not WeChat's, by the code of the message that the caller got; nil for a rare one.
    package static func of(ownError code: String) -> Localized? {
        switch code {
        case "not-sent":
            Localized(
                en: """
                    the node could not reach WeChat, so nothing was sent and the call can be repeated; check the \
                    node's network and proxy
                    """,
                zh: "节点连不上微信，请求没有发出，可以放心重试。请检查节点的网络和代理"
            )
        case "gateway.no-response":
            Localized(
                en: """
                    the call was sent, but no answer came, so WeChat may have carried it out; check before you \
                    repeat it
                    """,
                zh: "请求已发出但没有收到响应，微信可能已经执行，请确认后再重试"
            )
        case "token-unavailable":
            Localized(
                en: "the app had no valid token, so nothing was sent; the status page and the history say why",
                zh: "应用当时没有可用的 token，请求没有发出，原因见状态页和历史记录"
            )
        case "rate-limited":
            Localized(
                en: "the client went beyond its own limits.calls; slow it down, or raise the limit",
                zh: "客户端超过了自己的 limits.calls，请降低频率或调大限额"
            )
        case "gateway.busy", "http.connection-closing":
            Localized(
                en: """
                    the node had too many calls or connections, and sent nothing; repeat the call, and send fewer at \
                    once
                    """,
                zh: "节点的并发调用或连接数已满，请求没有发出，请重试并降低并发"
            )
        case "gateway.path":
            Localized(
                en: "this path is not among the client's calls; add it there if the client needs it",
                zh: "该路径不在客户端的 calls 里，如有需要请添加"
            )
        case "gateway.path-not-listed":
            Localized(
                en: """
                    this path returns a credential, so the client's calls must list all of it; add it there if the \
                    client needs it
                    """,
                zh: "该接口会返回凭据，必须在客户端的 calls 里写出完整路径才能调用"
            )
        case "gateway.permission-missing", "permission-missing":
            Localized(
                en: "the client lacks the right for this; add call or login to its can",
                zh: "客户端没有相应的权限，请在 can 里加上 call 或 login"
            )
        case "gateway.blocked.secret", "gateway.blocked.quota", "gateway.blocked.token":
            Localized(
                en: """
                    the gateway never passes this path on, because it takes a secret, resets a quota or reveals a \
                    token; use WeChat's console instead
                    """,
                zh: "该接口涉及密钥、额度清零或会泄露 token，网关一律不转发，请到微信后台操作"
            )
        case "app-not-allowed", "app-not-configured":
            Localized(
                en: """
                    the app is not among the client's apps, or wxkeeper does not keep it; check the appid and the \
                    client's apps
                    """,
                zh: "应用不在客户端的 apps 里，或者没有接入 wxkeeper，请检查 appid 和客户端的 apps"
            )
        case "gateway.appid-required":
            Localized(
                en: "the client's key is for several apps; add from_appid to the call, or use a pass",
                zh: "客户端的密钥对应多个应用，请在请求里加上 from_appid，或者改用通行证"
            )
        case "gateway.other-app":
            Localized(
                en: "from_appid names another app than the pass; fetch a pass for that app",
                zh: "from_appid 与通行证所属的应用不一致，请为该应用单独获取通行证"
            )
        case "gateway.expired-pass":
            Localized(
                en: "the pass had expired; most SDKs fetch another by themselves",
                zh: "通行证已过期，大多数 SDK 会自动重新获取"
            )
        case "address-not-allowed":
            Localized(
                en: """
                    the call came from an address outside the client's from; add the address, or revoke the key if \
                    you do not know it
                    """,
                zh: "请求的来源地址不在客户端的 from 里。如果是自己的机器请添加，否则请吊销密钥"
            )
        case "gateway.malformed", "login.repeated":
            Localized(
                en: """
                    the call has a method, a path or parameters that WeChat might misread; use GET or POST, a plain \
                    path, and each parameter once
                    """,
                zh: "请求的方法、路径或参数不规范，请使用 GET 或 POST，路径不要转义，参数不要重复"
            )
        case "gateway.basic":
            Localized(
                en: "the key came as Basic authentication, which a browser may add by itself; send it as Bearer",
                zh: "密钥是用 Basic 认证发送的，可能来自浏览器，请改用 Bearer"
            )
        case "login.wecom":
            Localized(
                en: "this login is not for WeCom applications; use WeCom's own calls",
                zh: "企业微信应用不能使用这个登录接口，请改用企业微信自己的接口"
            )
        case "login.not-json":
            Localized(
                en: """
                    something other than WeChat's JSON came back, and the code may be used up; check the proxy, and \
                    have the user log in again
                    """,
                zh: "收到的不是微信的 JSON 响应，code 可能已失效。请检查代理，并让用户重新登录"
            )
        default:
            nil
        }
    }
}
