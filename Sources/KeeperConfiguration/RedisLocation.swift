internal import Foundation
package import RedisStore

/// Where the cluster's Redis is, how it is found, and who we are to it.
package struct RedisLocation: Sendable, Equatable {
    /// How the server that takes writes is found.
    package enum Form: Sendable, Equatable {
        /// It answers behind one address.
        case address
        /// Sentinels know where the master of this name is.
        case sentinel(master: String)
    }

    package var form = Form.address
    /// Where it is, or whom to ask for it: at least one, and only one where there is nobody to ask.
    package var addresses: [HostPort]
    package var user: String?
    package var password: Secret?
    package var database = 0
    /// Whether the URL says that everybody is reached by TLS.
    package var isSecured = false
    /// Who is believed then.
    package var tls: RedisTLS?
    /// Who we are to the sentinels; nil: they let everybody in.
    package var sentinelLogin: Login?

    /// A user, or the default one, and the password.
    package struct Login: Sendable, Equatable {
        package var user: String?
        package var password: Secret
    }

    enum Failure: Error, Equatable {
        case scheme, shape, userInfo, database, master, hosts
    }

    init(address: HostPort) { addresses = [address] }

    var hasSentinels: Bool { if case .sentinel = form { true } else { false } }
}

extension RedisLocation {
    /// What stands before the `://`, with `s` behind `redis` for TLS.
    private static let forms = ["redis": Form.address, "redis+sentinel": .sentinel(master: "")]

    /// Reads a URL of one of the forms of `docs/configuration.md`, user and password percent-encoded.
    init(url: String) throws(Failure) {
        let scheme = url.firstRange(of: "://").map { String(url[..<$0.lowerBound]) } ?? ""
        let isSecured = scheme.hasPrefix("rediss")
        guard let form = Self.forms[isSecured ? "redis" + scheme.dropFirst(6) : scheme] else { throw .scheme }
        guard let text = URLText(url) else { throw .shape }
        let port = if case .sentinel = form { 26379 } else { 6379 }
        let hosts = text.hosts.split(separator: ",", omittingEmptySubsequences: false)
        addresses = hosts.compactMap { HostPort($0, defaultPort: port) }
        guard addresses.count == hosts.count else { throw .shape }
        guard hosts.count <= (form == .address ? 1 : ConfigurationLimit.redisHosts) else { throw .hosts }
        (self.form, self.isSecured) = (form, isSecured)
        if let userInfo = text.userInfo { (user, password) = try Self.login(userInfo) }
        var path = text.path.dropFirst().split(separator: "/", omittingEmptySubsequences: false)
        if case .sentinel = form {
            guard let master = path.first.flatMap({ NameRule.dotted.check(String($0)) }) else { throw .master }
            self.form = .sentinel(master: master)
            path.removeFirst()
        }
        database = try Self.database(path.joined(separator: "/"))
    }

    private static func login(_ userInfo: String) throws(Failure) -> (user: String?, password: Secret?) {
        let fields = userInfo.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        let decoded = fields.compactMap { $0.removingPercentEncoding }
        guard decoded.count == fields.count else { throw .userInfo }
        let user = decoded[0].isEmpty ? nil : decoded[0]
        let password = decoded.count == 2 && !decoded[1].isEmpty ? Secret(decoded[1]) : nil
        guard user == nil || password != nil else { throw .userInfo }
        return (user, password)
    }

    private static func database(_ text: String) throws(Failure) -> Int {
        guard !text.isEmpty else { return 0 }
        guard text.allSatisfy({ ("0"..."9").contains($0) }), let number = Int(text), (0...1023).contains(number) else {
            throw .database
        }
        return number
    }
}

extension RedisLocation {
    /// Goes by the files that were read later, here and in every copy, from the next connection on.
    ///
    /// If they are for the same Redis: those of another are for the next start. Returns whether they were different.
    package func renewFiles(from next: RedisLocation) -> Bool {
        var unchanged = next
        unchanged.tls = tls
        guard let tls, let files = next.tls, files != tls, unchanged == self else { return false }
        tls.replace(by: files)
        return true
    }
}

extension RedisLocation: CustomStringConvertible {
    /// Where it is, for people; no user and no password.
    package var description: String {
        let places = addresses.map(\.description).joined(separator: ", ")
        return switch form {
        case .address: places
        case .sentinel(let master): "the master \(master) that the sentinels \(places) name"
        }
    }
}
