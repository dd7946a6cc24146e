internal import RedisStore

/// Reads where Redis is, whom we believe there, and who we are.
struct RedisReader {
    let secrets: SecretReader
    let tls: TLSReader

    static let known = ["ca", "certificate", "key"]
    static let knownOfSentinel = ["user", "password"]

    private static let shape =
        "redis://[user:password@]host[:port][/database], redis+sentinel://…host,host,host/MASTER, "
        + "or the same with rediss for TLS"

    func location(in cluster: ConfigurationSection) -> RedisLocation? {
        var location = url(in: cluster)
        let (hasTLS, hasLogin) = (cluster.value("redis-tls") != nil, cluster.value("sentinel") != nil)
        // Beside a URL that is not understood nobody knows whether they belong there, but their own mistakes are told.
        if location?.isSecured ?? hasTLS {
            let tls = authorities(in: cluster)
            location?.tls = tls
        } else if hasTLS {
            cluster.add("redis-tls", found: "it beside a URL without TLS", allowed: "it beside rediss://")
        }
        if location?.hasSentinels ?? hasLogin {
            let login = login(in: cluster)
            location?.sentinelLogin = login
        } else if hasLogin {
            cluster.add("sentinel", found: "it beside a URL without Sentinel", allowed: "it beside redis+sentinel://")
        }
        return location
    }

    private func url(in section: ConfigurationSection) -> RedisLocation? {
        guard let value = section.value("redis") else {
            section.addMissing("redis", allowed: Self.shape)
            return nil
        }
        guard let url = value.url else {
            section.add("redis", found: value.shown, allowed: Self.shape)
            return nil
        }
        do {
            return try RedisLocation(url: url)
        } catch {
            section.add("redis", found: Self.words(for: error), allowed: Self.shape)
            return nil
        }
    }

    /// The URL may hold a password, so none of it is shown.
    private static func words(for failure: RedisLocation.Failure) -> String {
        switch failure {
        case .scheme: "a URL (not shown) that does not begin with redis:// or another of these"
        case .shape: "a URL (not shown) without a host, or with a part that is not understood\(encoding)"
        case .userInfo: "a user without a password, or a bad percent-encoding (not shown)\(encoding)"
        case .database: "a database that is no number from 0 to 1023"
        case .master: "sentinels without the name of their master, such as mymaster, behind the hosts"
        case .hosts: "more hosts than the one of redis://, or than \(ConfigurationLimit.redisHosts)"
        }
    }

    /// The usual reason, and the way out.
    private static let encoding =
        "; in a password that is written here, or that a URL in a variable holds, write % as %25, / as %2F, # as %23, "
        + "? as %3F and @ as %40, or put it in by ${NAME}"

    private func login(in cluster: ConfigurationSection) -> RedisLocation.Login? {
        guard cluster.value("sentinel") != nil else { return nil }
        let section = cluster.section("sentinel", known: Self.knownOfSentinel)
        let user = section.text("user", allowed: NameRule.dotted.allowed, convert: NameRule.dotted.check)
        return secrets.password("password", in: section).map { .init(user: user, password: $0) }
    }

    private func authorities(in cluster: ConfigurationSection) -> RedisTLS? {
        let section = cluster.section("redis-tls", known: Self.known)
        let isShown = section.value("certificate") != nil || section.value("key") != nil
        for key in ["certificate", "key"] where isShown && section.value(key) == nil {
            section.addMissing(key, allowed: "the path of a PEM file; our certificate and its key go together")
        }
        let (ca, certificate, key) = (
            tls.file("ca", in: section), tls.file("certificate", in: section), tls.file("key", in: section)
        )
        if key?.isOpenToAll == true { tls.log.warn(section.path(of: "key"), SecretReader.open) }
        let own = certificate.flatMap { certificate in key.map { (certificates: certificate.text, key: $0.text) } }
        do {
            return try RedisTLS(authorities: ca?.text, showing: own)
        } catch {
            switch error {
            case .authorities: section.add("ca", found: "a file without a certificate", allowed: "certificates in PEM")
            case .certificate:
                section.add("certificate", found: "a file without a certificate", allowed: "certificates in PEM")
            case .key:
                section.add("key", found: "a file without a private key", allowed: "a key in PEM without a password")
            case .keyOfAnother:
                section.add("key", found: "the key of another certificate", allowed: "that of certificate")
            }
            return nil
        }
    }
}
