import Basics
import Certificates
import KeeperCore
import RedisClient

extension RedisRoute {
    /// Reads `cluster.redis` with the sections that belong to it.
    init?(url value: Value, tls tlsSection: Value, sentinel: Value) {
        let user = sentinel["user"].name()
        let password = (sentinel.isGiven ? sentinel["password"].required : sentinel["password"]).secret(shortest: 1)
        var url: RedisURL?
        if let text = value.urlWithPassword(RedisURL.forms) {
            do { url = try RedisURL(text) } catch { value.reject(found: error.found, allowed: error.allowed) }
        }
        let tls = url?.isTLS == true || tlsSection.isGiven ? tlsSection.clientTLS() : nil
        guard let url else { return nil }
        if !url.isTLS { tlsSection.forbid(without: "rediss://") }
        let server = RedisEndpoint(
            host: url.hosts[0].host,
            port: url.hosts[0].port,
            user: url.user,
            password: url.password,
            database: url.database,
            tls: tls
        )
        if let master = url.master {
            let sentinels = url.hosts.map {
                RedisEndpoint(host: $0.host, port: $0.port, user: user, password: password, tls: tls)
            }
            self = .sentinel(master: master, sentinels: sentinels, server: server)
        } else {
            sentinel.forbid(without: "redis+sentinel://")
            self = .address(server)
        }
    }

    var isLocal: Bool { endpoints.allSatisfy { HostPort(host: $0.host, port: $0.port).isLoopback } }
}

/// The parts of a Redis URL.
private struct RedisURL {
    /// Quotes nothing, because a stray character can shift the password into any part of the URL.
    struct Mistake: Error {
        var found: Words
        var allowed: Words = RedisURL.forms
    }

    static let forms = (
        "redis://[user:password@]host[:port][/db] or redis+sentinel://host,host,host/MASTER[/db]; rediss for TLS",
        "redis://[用户名:密码@]主机[:端口][/库号] 或 redis+sentinel://主机,主机,主机/主节点名[/库号]；TLS 用 rediss"
    )

    var isTLS: Bool
    /// One server, or up to 16 sentinels.
    var hosts: [HostPort]
    var master: String?
    var user: String?
    var password: Secret?
    var database = 0

    init(_ text: String) throws(Mistake) {
        let url = try Self.parts(of: text)
        let hasSentinels = url.scheme.hasSuffix("+sentinel")
        isTLS = url.scheme.hasPrefix("rediss")
        let names = url.hosts.split(separator: ",", omittingEmptySubsequences: false)
        hosts = names.compactMap { HostPort($0, defaultPort: hasSentinels ? 26379 : 6379) }
        guard hosts.count == names.count else { throw Mistake(found: ("a bad host or port", "主机或端口有误")) }
        guard hosts.count <= (hasSentinels ? 16 : 1) else {
            throw Mistake(found: ("too many hosts (Redis Cluster is not supported)", "主机过多（不支持 Redis Cluster）"))
        }
        if let login = url.userInfo?.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false) {
            guard login.count == 2 else {
                throw Mistake(
                    found: ("a login without a colon", "@ 前面缺少冒号"),
                    allowed: (
                        "redis://:password@host or redis://user:password@host", "redis://:密码@主机 或 redis://用户名:密码@主机"
                    )
                )
            }
            user = login[0].isEmpty ? nil : String(login[0]).percentDecoded
            password = user == nil && login[1].isEmpty ? nil : Secret(String(login[1]).percentDecoded)
        }
        var path = url.path.split(separator: "/").map(String.init)[...]
        if hasSentinels {
            master = path.popFirst()
            guard master?.isName() == true else { throw Mistake(found: ("no name of the master", "缺少主节点名")) }
        }
        let options = Form.fields((url.query ?? "").utf8)
        guard options.allSatisfy({ $0.name == "db" }) else {
            throw Mistake(found: ("an option other than ?db=", "带有 ?db= 以外的参数"))
        }
        let numbers = path + options.map(\.value)
        guard numbers.count <= 1, let number = Int(numbers.first ?? "0"), (0...1023).contains(number) else {
            throw Mistake(found: ("a bad database", "库号有误"), allowed: ("one number from 0 to 1023", "0 到 1023 之间的一个数"))
        }
        database = number
    }

    private static func parts(of text: String) throws(Mistake) -> URLParts {
        let scheme = text.prefix { $0 != ":" }
        if text.hasPrefix("/") || scheme.hasSuffix("unix") || scheme.hasSuffix("socket") || text.contains(":///") {
            throw Mistake(found: ("a unix socket, which is not supported", "不支持 unix socket"))
        }
        if scheme.hasSuffix("cluster") {
            throw Mistake(found: ("Redis Cluster, which is not supported", "不支持 Redis Cluster"))
        }
        guard let url = URLParts(text.hasPrefix("valkey") ? "redis" + text.dropFirst(6) : text),
            ["redis", "rediss", "redis+sentinel", "rediss+sentinel"].contains(url.scheme)
        else { throw Mistake(found: ("no redis:// at the start", "开头不是 redis://")) }
        let escapes = (url.userInfo ?? "").split(separator: "%", omittingEmptySubsequences: false).dropFirst()
        guard url.fragment == nil, !(url.path + (url.query ?? "")).contains("@"), text.utf8.allSatisfy(\.isVisible),
            escapes.allSatisfy({ [UInt8](hex: $0.prefix(2))?.count == 1 })
        else {
            throw Mistake(
                found: ("a character that must be percent-encoded", "有字符没有做 URL 编码"),
                allowed: (
                    "%25 for %, %2F for /, %23 for #, %3F for ?; or insert the password with ${NAME}",
                    "% 写成 %25，/ 写成 %2F，# 写成 %23，? 写成 %3F；也可以用 ${NAME} 引用密码"
                )
            )
        }
        return url
    }
}
