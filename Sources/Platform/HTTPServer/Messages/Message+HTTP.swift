package import Localization

/// Errors for malformed requests and connection problems.
extension Message {
    package static let tooManyInProgress = Message(
        code: "too-many-in-progress",
        severity: .info,
        summary: Localized(en: "too many requests to this path are in progress", zh: "该接口正在处理的请求过多"),
        advice: Localized(en: "send fewer at a time, and retry in a second", zh: "请降低并发，一秒后重试")
    )

    // MARK: Paths and methods

    package static func unknownPath(suggestion: String?) -> Message {
        Message(
            code: "unknown-path",
            severity: .info,
            summary: Localized(
                en: "no such path\(optional: suggestion, prefix: " (did you mean ", suffix: "?)")",
                zh: "路径不存在\(optional: suggestion, prefix: "（是不是 ", suffix: "？）")"
            ),
            advice: Localized(
                en: "check the program's base URL; /openapi.yaml lists all paths",
                zh: "请检查程序里的接口地址，全部接口见 /openapi.yaml"
            )
        )
    }

    static let wrongPort = Message(
        code: "wrong-port",
        severity: .info,
        summary: Localized(
            en: "the request was sent to node.public, which serves only callbacks",
            zh: "请求发到了 node.public，该端口只接收回调"
        ),
        advice: Localized(en: "point the program at the port of node.listen", zh: "请让程序改用 node.listen 的端口")
    )

    package static func wrongMethod(allowed: String) -> Message {
        Message(
            code: "wrong-method",
            severity: .info,
            summary: Localized(en: "method not allowed", zh: "请求方法不对"),
            advice: Localized(en: "use \(allowed)", zh: "请使用 \(allowed)")
        )
    }

    // MARK: Parameters and bodies

    package static func unknownParameter(name: String, suggestion: String?, known: [String]) -> Message {
        let list = known.isEmpty ? nil : known.joined(separator: ", ")
        return Message(
            code: "unknown-parameter",
            severity: .info,
            summary: Localized(en: "unknown parameter", zh: "未知参数"),
            advice: Localized(
                en: """
                    rename or remove it\(optional: suggestion, prefix: " (did you mean \"", suffix: "\"?)")\
                    \(optional: list, prefix: "; expected one of: "); if it is part of another value, URL-encode that \
                    value
                    """,
                zh: """
                    请改正参数名\(optional: suggestion, prefix: "（是不是“", suffix: "”？）")或去掉该参数\
                    \(optional: list, prefix: "，可用参数：")；如果它是某个参数值的一部分，请先对该值做 URL 编码
                    """
            ),
            quote: name
        )
    }

    package static func parameterRequired(name: String, maxBytes: Int? = nil) -> Message {
        Message(
            code: "parameter-required",
            severity: .info,
            summary: Localized(
                en: "\(name) is missing\(optional: maxBytes, prefix: " or longer than ", suffix: " bytes")",
                zh: "缺少 \(name)\(optional: maxBytes, prefix: "，或其长度超过 ", suffix: " 字节")"
            )
        )
    }

    package static func wrongParameterCount(name: String) -> Message {
        Message(
            code: "parameter-count",
            severity: .info,
            summary: Localized(en: "\(name) must appear exactly once", zh: "\(name) 必须且只能出现一次")
        )
    }

    package static func badChoice(name: String, found: String, allowed: [String]) -> Message {
        let list = allowed.joined(separator: ", ")
        return Message(
            code: "bad-choice",
            severity: .info,
            summary: Localized(en: "invalid value for \(name)", zh: "参数 \(name) 的值无效"),
            advice: Localized(en: "use one of: \(list)", zh: "可选值：\(list)"),
            quote: found
        )
    }

    package static func badNumber(name: String, found: String, max: Int) -> Message {
        Message(
            code: "bad-number",
            severity: .info,
            summary: Localized(en: "invalid value for \(name)", zh: "参数 \(name) 的值无效"),
            advice: Localized(en: "use an integer from 1 to \(max)", zh: "请填写 1 到 \(max) 之间的整数"),
            quote: found
        )
    }

    static let callerLeft = Message(
        code: "caller-left",
        severity: .warning,
        summary: Localized(en: "the caller left first, before the response was ready", zh: "调用方没等到响应就先断开了"),
        advice: Localized(
            en: """
                compare the program's timeout with the times in `wxkeeper calls --failed`; WeChat may still have \
                executed the call
                """,
            zh: "请执行 `wxkeeper calls --failed` 查看耗时，并检查程序的超时设置。这些调用在微信侧可能已经生效"
        )
    )

    package static func jsonRequired(members: [String]) -> Message {
        let list = members.joined(separator: ", ")
        return Message(
            code: "json-required",
            severity: .info,
            summary: Localized(
                en: "the body must be a JSON object with these fields: \(list)",
                zh: "请求体必须是 JSON 对象，字段为：\(list)"
            )
        )
    }

    package static func bodyTooLarge(maxBytes: Int) -> Message {
        Message(
            code: "body-too-large",
            severity: .info,
            summary: Localized(
                en: "the body is incomplete or larger than \(maxBytes) bytes",
                zh: "请求体不完整，或超过 \(maxBytes) 字节"
            )
        )
    }

    // MARK: The protocol

    package static let headTooLarge = Message(
        code: "head-too-large",
        severity: .info,
        summary: Localized(en: "the request is too large", zh: "请求过大"),
        advice: Localized(
            en: "stay within 4 KB for the URL, and 8 KB and 100 lines for the headers",
            zh: "URL 不能超过 4 KB，请求头不能超过 8 KB、100 行"
        )
    )

    package static let malformedRequest = Message(
        code: "malformed-request",
        severity: .info,
        summary: Localized(en: "the request is not valid HTTP/1.1", zh: "请求不符合 HTTP/1.1 规范")
    )

    /// `name` is the name of a header or a method.
    package static func unsupportedHTTP(name: String) -> Message {
        Message(
            code: "unsupported-http",
            severity: .info,
            summary: Localized(en: "this use of \(name) is not supported", zh: "不支持 \(name) 的这种用法")
        )
    }

    package static func proxyProtocol(address: String) -> Message {
        Message(
            code: "proxy-protocol",
            severity: .warning,
            summary: Localized(
                en: "\(address) is using the PROXY protocol, which is not supported",
                zh: "\(address) 使用了 PROXY 协议，本节点不支持"
            ),
            advice: Localized(
                en: "turn off send-proxy or proxy_protocol, and use X-Forwarded-For with node.trusted-proxies",
                zh: "请关闭 send-proxy 或 proxy_protocol，改用 X-Forwarded-For 和 node.trusted-proxies"
            )
        )
    }

    package static func httpsOnHTTPPort(address: String) -> Message {
        Message(
            code: "https-on-http",
            severity: .warning,
            summary: Localized(
                en: "\(address) sent an HTTPS request to a plain HTTP port",
                zh: "\(address) 用 https 访问了 HTTP 端口"
            ),
            advice: Localized(en: "use http://, or configure node.tls", zh: "请改用 http://，或配置 node.tls")
        )
    }

    package static func httpOnHTTPSPort(address: String) -> Message {
        Message(
            code: "http-on-https",
            severity: .warning,
            summary: Localized(
                en: "\(address) sent a plain HTTP request to an HTTPS port",
                zh: "\(address) 用 http 访问了 TLS 端口"
            ),
            advice: Localized(en: "use https://", zh: "请改用 https://")
        )
    }

    static let handshakeFailed = Message(
        code: "handshake-failed",
        severity: .warning,
        summary: Localized(en: "the TLS handshake failed", zh: "TLS 握手失败"),
        advice: Localized(
            en: """
                make the program trust the certificate in node.tls, connect to a name that the certificate lists, and \
                use TLS 1.2 or later
                """,
            zh: "请确认程序信任 node.tls 的证书、访问的域名与证书一致，且支持 TLS 1.2 及以上版本"
        )
    )

    package static func connectionsClosed(count: Int) -> Message {
        Message(
            code: "connections-closed",
            severity: .warning,
            summary: Localized(
                en: "too many connections: closed \(count) from the callers with the most open",
                zh: "连接数达到上限，已从占用最多的一方关闭 \(count) 个连接"
            ),
            advice: Localized(
                en: "look for a caller that leaks connections, or add a load balancer",
                zh: "请检查是否有客户端泄漏连接，或在前面加一层负载均衡"
            )
        )
    }

    /// Names only the error's type, since its description may quote the request.
    package static func internalError(_ error: any Error) -> Message {
        let typeName = String(describing: type(of: error))
        return Message(
            code: "internal-error",
            severity: .critical,
            summary: Localized(en: "internal error (\(typeName))", zh: "内部错误（\(typeName)）"),
            advice: Localized(en: "please report this as a bug", zh: "请提交 issue")
        )
    }

    package static let tooManyQueries = Message(
        code: "too-many-queries",
        severity: .info,
        summary: Localized(
            en: "this client has too many status requests in progress",
            zh: "该客户端同时发起的状态查询过多"
        ),
        advice: Localized(en: "wait for them to complete", zh: "请等待之前的请求返回")
    )

    package static let connectionClosing = Message(
        code: "http.connection-closing",
        severity: .warning,
        summary: Localized(
            en: "the node has too many connections and is closing this one, so the request was not processed",
            zh: "节点连接数已满，正在关闭本连接，请求未执行"
        ),
        advice: Localized(en: "try again shortly, or add nodes", zh: "请稍后重试，或增加节点")
    )

    /// `example` is a valid value.
    package static func badValue(name: String, example: String) -> Message {
        Message(
            code: "bad-value",
            severity: .info,
            summary: Localized(en: "the parameter \(name) is malformed", zh: "参数 \(name) 的格式不对"),
            advice: Localized(en: "use the format \(name)=\(example)", zh: "请按 \(name)=\(example) 的格式填写")
        )
    }
}
