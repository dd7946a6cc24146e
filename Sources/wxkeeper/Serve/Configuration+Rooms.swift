internal import CurlClient
internal import KeeperConfiguration
internal import KeeperCore
internal import KeeperHTTP
internal import Logging
internal import RedisStore
internal import WeChatAPI

/// The configuration in the words of the rooms that need it.
extension Configuration {
    /// The node's store, and the secret that seals it.
    func openStore(_ logger: Logger) throws(CommandFailure) -> (store: any Store, secret: Secret) {
        switch storage {
        case .redis(let cluster):
            let store = RedisStore(
                cluster: cluster.name, route: cluster.redis.route, secret: cluster.secret.reveal(), logger: logger)
            return (store, cluster.secret)
        case .folder(let path):
            logger.notice("runs as a single node, without Redis", metadata: ["node.state": "\(path)"])
            let folder = StateFolder(path: path)
            let secret = try folder.secret()
            do {
                return (try FileStore(path: folder.stateFile, secret: secret.reveal(), logger: logger), secret)
            } catch {
                throw CommandFailure(status: .failed, message: "cannot use \(folder.stateFile): \(error.sentence)")
            }
        }
    }

    var accounts: [AppID: WeChatAccount] {
        Dictionary(apps.map { ($0.id, $0.account) }, uniquingKeysWith: { first, _ in first })
    }

    /// WeChat, as it is reached by `client`.
    /// - Parameter identity: who calls, for WeChat's own log.
    func source(_ client: CurlClient, as identity: String) throws -> WeChatAPI {
        WeChatAPI(
            client: client, base: try WeChatBaseURL(wechat.baseURL),
            fallbacks: try wechat.fallbackURLs.map { try WeChatBaseURL($0) },
            wecom: try WeChatBaseURL(wechat.wecomURL), accounts: accounts, identity: identity)
    }

    /// Where alarms are told; nil if nowhere.
    func webhook(_ client: CurlClient) throws -> Webhook? {
        try alarms.map { alarms in
            Webhook(
                try RequestURL(alarms.webhook.reveal()), format: alarms.format, cluster: clusterName, node: node.id,
                client: client)
        }
    }

    /// Where it is written down who did what; nil if nowhere.
    func auditTrail(_ logger: Logger) -> AuditTrail? {
        audit.map { audit in
            let file = AuditFile(path: audit.file, size: audit.megabytes * 1_000_000, keep: audit.keep)
            return AuditTrail(file, reads: audit.reads, node: node.id, logger: logger)
        }
    }

    var credentials: [AppSettings] { apps.flatMap(\.credentials) }

    var knownApps: KnownApps {
        KnownApps(
            apps.map { app in
                KnownApp(
                    id: app.id, corporation: app.corporation,
                    secret: app.takesSecretAsKey ? KeyDigest(of: app.secret.reveal()) : nil, jsDomains: app.jsDomains)
            })
    }

    var clientDirectory: ClientDirectory {
        get throws(ClientDirectory.Conflict) {
            try ClientDirectory(clients.map(\.asKnownToHTTP), apps: apps.map(\.id))
        }
    }
}

extension RedisLocation {
    /// How Redis is found.
    var route: RedisRoute {
        func endpoints(_ user: String?, _ password: Secret?) -> [RedisEndpoint] {
            addresses.map { address in
                RedisEndpoint(
                    host: address.host, port: address.port, user: user,
                    password: password.map { RedisPassword($0.reveal()) }, database: database, tls: tls)
            }
        }
        let servers = endpoints(user, password)
        switch form {
        case .address: return .address(servers[0])
        case .sentinel(let master):
            var sentinels = endpoints(sentinelLogin?.user, sentinelLogin?.password)
            // A sentinel has no databases.
            for index in sentinels.indices { sentinels[index].database = 0 }
            return .sentinel(master: master, sentinels: sentinels, server: servers[0])
        }
    }
}

extension Configuration.App {
    fileprivate var account: WeChatAccount {
        let secret = AppSecret(secret.reveal())
        return corporation.map { .wecom(corporation: $0, secret) } ?? .app(secret)
    }

    /// The token and the tickets.
    fileprivate var credentials: [AppSettings] {
        let line: CredentialLine =
            switch api {
            case _ where corporation != nil: .wecom
            case .classic: .classic
            case .stable: .stable
            }
        return [AppSettings(id: id, line: line)] + tickets.map { AppSettings(ticket: $0, of: id) }
    }
}

extension Configuration.Client {
    fileprivate var asKnownToHTTP: KeeperHTTP.Client {
        let grant: KeeperHTTP.Client.Apps =
            switch apps {
            case .all: .all
            case .only(let list): .only(Set(list))
            }
        return KeeperHTTP.Client(
            id: id, keys: keys, certificate: certificate, apps: grant, scopes: scopes, networks: networks,
            limits: limits)
    }
}
