import Basics

/// The parts of a Redis URL.
///
/// - `redis://[user:password@]host[:port][/db]`
/// - `redis+sentinel://[user:password@]hosts/MASTER[/db]`
/// - `redis+cluster://[user:password@]hosts`
struct RedisURL {
    /// A parse error.
    ///
    /// It never quotes the URL, because a stray character can shift the password into any component.
    struct ParseError: Error {
        var found: Found
        var allowed: Allowed = .redisURL
    }

    private static let schemes = [
        "redis", "rediss", "redis+sentinel", "rediss+sentinel", "redis+cluster", "rediss+cluster",
    ]
    private static let maxHosts = 16
    private static let maxDatabase = 1023

    private(set) var isTLS: Bool
    private(set) var isCluster: Bool
    /// A single server, the Sentinels, or a cluster's seeds.
    private(set) var hosts: [HostPort]
    /// The master's name in Sentinel, or nil if Sentinel is not used.
    private(set) var master: String?
    private(set) var user: String?
    private(set) var password: Secret?
    private(set) var database = 0

    init(_ text: String) throws(ParseError) {
        let url = try Self.parts(of: text)
        let hasSentinels = url.scheme.hasSuffix("+sentinel")
        isTLS = url.scheme.hasPrefix("rediss")
        isCluster = url.scheme.hasSuffix("+cluster")

        hosts = try Self.hosts(in: url.hosts, defaultPort: hasSentinels ? 26379 : 6379)
        let maxHosts = hasSentinels || isCluster ? Self.maxHosts : 1
        guard hosts.count <= maxHosts else { throw ParseError(found: .tooManyHosts(max: maxHosts)) }

        if let login = url.userInfo {
            try readLogin(login)
        }

        var path = url.path.split(separator: "/").map(String.init)
        if hasSentinels {
            guard let name = path.first, name.isName() else { throw ParseError(found: .noMasterName) }
            master = path.removeFirst()
        }
        database = try Self.database(path: path, query: url.query ?? "")
        if isCluster, database != 0 {
            throw ParseError(found: .databaseInCluster)
        }
    }

    private static func parts(of text: String) throws(ParseError) -> URLParts {
        // Other programs accept these forms, so report them as unsupported rather than malformed.
        let scheme = text.prefix { $0 != ":" }
        let hasSocketScheme = scheme.hasSuffix("unix") || scheme.hasSuffix("socket")
        let isBarePath = text.hasPrefix("/") || text.contains(":///")
        if hasSocketScheme || isBarePath {
            throw ParseError(found: .unixSocket)
        }

        // Valkey's URL schemes are aliases for the Redis schemes.
        let redisText = text.hasPrefix("valkey") ? "redis" + text.dropFirst("valkey".count) : text
        guard let url = URLParts(redisText), schemes.contains(url.scheme) else {
            throw ParseError(found: .noRedisScheme)
        }

        guard text.utf8.allSatisfy(\.isVisible), hasEncodedLogin(url) else {
            throw ParseError(found: .unencodedCharacter, allowed: .percentEncoding)
        }
        return url
    }

    /// Whether the user name and password appear to be correctly percent-encoded.
    private static func hasEncodedLogin(_ url: URLParts) -> Bool {
        // A raw `#`, `/` or `?` in a password ends the host early, and pushes the `@` into a later part of the URL.
        let pathAndQuery = url.path + (url.query ?? "")
        if url.fragment != nil || pathAndQuery.contains("@") { return false }

        // Each `%` must be followed by two hex digits.
        let escapes = (url.userInfo ?? "").split(separator: "%", omittingEmptySubsequences: false).dropFirst()
        return escapes.allSatisfy { [UInt8](hex: $0.prefix(2))?.count == 1 }
    }

    private static func hosts(in list: String, defaultPort: Int) throws(ParseError) -> [HostPort] {
        let names = list.split(separator: ",", omittingEmptySubsequences: false)
        let hosts = names.compactMap { HostPort($0, defaultPort: defaultPort) }
        guard hosts.count == names.count else { throw ParseError(found: .badHostOrPort) }
        return hosts
    }

    /// Reads `user:password` or `:password`.
    ///
    /// A lone colon means no credentials.
    private mutating func readLogin(_ login: String) throws(ParseError) {
        // Clients disagree on whether a single word is the user or the password.
        let parts = login.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2 else { throw ParseError(found: .loginWithoutColon, allowed: .redisLogin) }

        if !parts[0].isEmpty {
            user = parts[0].percentDecoded
        }
        if user != nil || !parts[1].isEmpty {
            password = Secret(parts[1].percentDecoded)
        }
    }

    /// Reads the database number from either the path or `?db=`.
    private static func database(path: [String], query: String) throws(ParseError) -> Int {
        let options = Form.fields(ArraySlice(query.utf8))
        guard options.allSatisfy({ $0.name == "db" }) else { throw ParseError(found: .unknownRedisOption) }

        let numbers = path + options.map(\.value)
        if numbers.isEmpty { return 0 }
        guard numbers.count == 1, let number = Int(numbers[0]), (0...maxDatabase).contains(number) else {
            throw ParseError(found: .badDatabase, allowed: .redisDatabase(max: maxDatabase))
        }
        return number
    }
}
