import Basics
import Certificates
import RedisClient

extension ClusterSettings {
    /// Reads `cluster`, or returns nil for a single node.
    init?(_ section: ConfigNode, needsSecret: Bool = true) {
        let url = section.key("redis", or: "WXKEEPER_REDIS")
        let secret = section.key("secret", or: "WXKEEPER_CLUSTER_SECRET")

        // An empty `cluster:` is an error. If the nodes fell back to running standalone, they would overwrite each
        // other's tokens.
        guard section.isPresent || url.hasValue || secret.hasValue else { return nil }

        name = section.key("name").name() ?? Self.defaultName

        let route = Self.route(url: url.required, tls: section.key("redis-tls"), sentinel: section.key("sentinel"))
        redis = route ?? .address(RedisEndpoint(host: "localhost"))
        redisCA = section.key("redis-tls").key("ca").filePath()
        redisBudget = section.key("redis-budget").size(megabytes: 1...65_536) ?? Self.defaultRedisBudget

        let clusterSecret = needsSecret ? secret.required.secret() : nil
        self.secret = clusterSecret ?? Secret("")

        let secondary = section.key("secondary-secret", or: "WXKEEPER_CLUSTER_SECONDARY_SECRET")
        secondarySecret = needsSecret ? secondary.secret() : nil

        let redisPasswords = redis.endpoints.compactMap(\.password)
        for case (let value, let secret?) in [(secret, clusterSecret), (secondary, secondarySecret)] {
            if redisPasswords.contains(secret) {
                value.reject(.secretIsRedisPassword)
            }
            // A client whose key is one of these secrets could act as a node.
            let digest = Crypto.sha256(secret.reveal().utf8).hex
            section.reader.uniqueValues[.init(text: digest, group: .clientKeys)] = value.keyPath
        }
    }

    /// Reads `cluster.redis` along with `redis-tls` and `sentinel`.
    private static func route(url urlValue: ConfigNode, tls tlsSection: ConfigNode, sentinel: ConfigNode) -> RedisRoute?
    {
        // Read everything before checking the URL, so that one pass reports all errors.
        let sentinelUser = sentinel.key("user").name()
        let sentinelPassword = sentinel.key("password").required(if: sentinel.hasValue).secret(minLength: 1)
        let url = redisURL(urlValue)
        let certificates = tlsSection.clientTLS()
        guard let url else { return nil }

        if !url.isTLS {
            tlsSection.forbid(requiring: "rediss://")
        }
        let tls = url.isTLS ? certificates : nil
        let servers = url.hosts.map {
            RedisEndpoint(
                host: $0.host,
                port: $0.port,
                user: url.user,
                password: url.password,
                database: url.database,
                tls: tls
            )
        }

        guard let master = url.master else {
            sentinel.forbid(requiring: "redis+sentinel://")
            return url.isCluster ? .cluster(seeds: servers) : .address(servers[0])
        }
        let sentinels = url.hosts.map {
            RedisEndpoint(host: $0.host, port: $0.port, user: sentinelUser, password: sentinelPassword, tls: tls)
        }
        return .sentinel(master: master, sentinels: sentinels, server: servers[0])
    }

    static func redisURL(_ value: ConfigNode) -> RedisURL? {
        guard let text = value.plainOrSecretText(.redisURL) else { return nil }
        do {
            return try RedisURL(text)
        } catch {
            value.reject(found: error.found, allowed: error.allowed)
            return nil
        }
    }
}
