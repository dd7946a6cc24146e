import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import RedisClient
import TestSupport
import Testing

@Suite struct ReadingTests {
    @Test(arguments: [
        ("HOME", "/home/a", "/home/a/.local/state/wxkeeper"), ("XDG_STATE_HOME", "/x", "/x/wxkeeper"),
        ("STATE_DIRECTORY", "/var/lib/w:/other", "/var/lib/w"),
    ])
    func twoVariablesMakeASingleNode(name: String, value: String, state: String) throws {
        let single = try Configuration(file: nil, environment: oneApp.merging([name: value]) { $1 })
        #expect(single.cluster == nil && single.clients.isEmpty && single.warnings.isEmpty)
        #expect(single.apps == [App(id: AppID("wx1"), secret: Secret(secret))])
        #expect(single.node.state == state && single.node.advertise == "http://127.0.0.1:2130")
    }

    @Test(arguments: [
        ("https://wecom.corp.example", 0), ("http://127.0.0.1:8080", 0), ("http://10.1.2.3/wecom", 1),
        ("http://172.31.0.1", 1), ("http://192.168.0.9:81", 1), ("http://[fd00::1]", 1),
    ])
    func anAppMayHaveItsOwnServerAndPlainHTTPIsAWarning(url: String, warnings: Int) throws {
        let configuration = try read(app("base-url: '\(url)/'"))
        #expect(configuration.apps[0].baseURL == url)
        #expect(configuration.warnings.count == warnings)
    }

    @Test func everySectionArrives() throws {
        let all = try read(
            """
            cluster: { name: prod, redis: 'redis://r', secret: { env: S }, lease: { ttl: 4.5s } }
            node: { id: a, listen: '0.0.0.0:1', advertise: 'http://a:2/', plaintext: true }
            wechat: { proxy: 'http://u:${P}@p:3128', watch: 0s, base-url: 'https://localhost:9' }
            alarms: { webhook: { value: 'https://h/?k=${P}' }, format: dingtalk, language: zh, secret: { value: s } }
            apps:
              - { appid: wx1, name: 商城：测试, api: classic, publish: [wxjava-mp, { key: '$${k}' }], drop-in: appsecret }
              - { appid: hr, kind: wecom, corpid: ww1, secret: { env: S }, tickets: [agent_config] }
            """,
            ["P": "a@&"]
        )
        #expect(all.warnings.isEmpty && all.clusterName == "prod" && all.node.advertise == "http://a:2")
        #expect(all.schedule == Schedule(ttl: .milliseconds(4500), watch: .zero))
        #expect(all.wechat.proxy == Secret("http://u:a%40%26@p:3128") && all.wechat.wecomURL == "https://localhost:9")
        let alarms = try #require(all.alarms)
        #expect(alarms.webhook == Secret("https://h/?k=a%40%26") && alarms.secret == Secret("s"))
        #expect(alarms.format == .dingtalk && alarms.language == .chinese)
        #expect(all.apps.map(\.line) == [.classic, .wecom] && all.apps.map(\.name) == ["商城：测试", "hr"])
        #expect(all.apps[0].mirrors.map(\.name) == ["wx:access_token:wx1", "${k}"] && all.apps[0].takesSecretAsKey)
        #expect(all.apps[1].corporation == "ww1" && all.apps[1].tickets == [.agent])
        #expect(!"\(all)".contains(secret))
    }

    @Test func aClientMayDoOnlyWhatIsListed() throws {
        let digest = Crypto.sha256("other".utf8)
        let client = try read(
            """
            clients:
              - id: bot
                keys: [{ env: S, until: 1970-01-02 }, { sha256: \(digest.hex) }]
                apps: [wx1]
                can: [call]
                calls: [/cgi-bin/message/]
                from: [10.1.0.0/16]
                limits: { calls: 5/s }
            """
        ).clients[0]
        #expect(client.keys.map(\.digest) == [Crypto.sha256(secret.utf8), digest])
        #expect(client.keys.map(\.expiry) == [172_800, nil])
        #expect(client.mayUse(AppID("wx1")) && !client.mayUse(AppID("wx2")) && !client.can(.read))
        #expect(client.mayCall(path: "/cgi-bin/message/send") && !client.mayCall(path: "/cgi-bin/menu/create"))
        #expect([IPAddress("10.1.2.3"), IPAddress("10.2.0.1"), nil].map(client.mayConnect) == [true, false, false])
        #expect(client.limits.calls == 5 && client.limits.reads == nil)
    }

    @Test func variablesOverrideTheFile() throws {
        let yaml = """
            node: { id: a }
            apps: [{ appid: wx0, secret: { env: S } }, { appid: wx1, secret: { file: missing } }]
            clients: [{ id: default, key: { file: missing }, apps: [], can: [observe] }]
            """
        let changed = try read(
            yaml,
            ["WXKEEPER_NODE_ID": "b", "WXKEEPER_API": "classic", "WXKEEPER_CLIENT_KEY": secret]
        )
        #expect(changed.node.id == NodeName("b") && changed.apps.map(\.line) == [.stable, .classic])
        #expect(changed.clients.map(\.rights) == [[.observe]])
        #expect(try read("", ["WXKEEPER_CLIENT_KEY": secret]).clients == [Client(defaultKey: Secret(secret))])
    }

    @Test(arguments: [
        ("redis://h", RedisEndpoint(host: "h")), ("valkey://h:1/2", RedisEndpoint(host: "h", port: 1, database: 2)),
        ("redis://[::1]/?db=3", RedisEndpoint(host: "::1", database: 3)),
        ("redis://u:a%2Fb@c@h", RedisEndpoint(host: "h", user: "u", password: Secret("a/b@c"))),
        ("redis://:${P}@${H}", RedisEndpoint(host: "h", port: 7, password: Secret("/#?%41@ ${S}"))),
    ])
    func redisURLsWork(url: String, expected: RedisEndpoint) throws {
        let route = try read(cluster(url), ["P": "/#?%41@ ${S}", "H": "h:7"]).cluster?.redis
        guard case .address(let endpoint) = route else { throw LabError("not one server") }
        #expect(endpoint == expected)
    }

    @Test func sentinelsHaveTheirOwnLogin() throws {
        let yaml = cluster("rediss+sentinel://:p@a,b:1/main/2", "sentinel: { password: { value: q } }")
        guard case .sentinel("main", let sentinels, let server) = try read(yaml).cluster?.redis else {
            throw LabError("no sentinels")
        }
        #expect(sentinels.map(\.address) == ["a:26379", "b:1"] && server.database == 2)
        #expect(server.password == Secret("p") && sentinels[1].password == Secret("q") && sentinels[1].tls != nil)
    }

    @Test(arguments: [
        ("node: { listen: '0.0.0.0:1' }", "unencrypted"), ("wechat: { overlap: 5s }", "dead token"),
        (cluster("redis://far"), "cannot reach"), ("node: { advertise: 'https://a' }", "listens with http://"),
        ("alarms: { webhook: { value: 'http://far/' } }", "use https://"),
    ])
    func riskySettingsAreWarnings(yaml: String, warning: String) throws {
        #expect(try read(yaml).warnings.isOne(saying: warning))
    }

    @Test func anUnknownVariableIsAWarning() throws {
        let variables = ["WXKEEPER_REDIS_URL": "x", "WXKEEPER_SERVICE_HOST": "x", "WXKEEPER_MINE": "x"]
        #expect(try read("node: { id: '${WXKEEPER_MINE}' }", variables).warnings.isOne(saying: "mean WXKEEPER_REDIS?"))
    }

    @Test func onlyAppsAndClientsChangeWithoutARestart() throws {
        let before = try read(cluster("redis://:a@h"))
        #expect(try before.sectionsNeedingRestart(for: read(cluster("redis://:a@h") + client(""))).isEmpty)
        let after = try read(cluster("redis://:b@h") + "node: { drain: 1s }\nwechat: { watch: 2s }")
        #expect(before.sectionsNeedingRestart(for: after) == ["cluster", "node", "wechat"])
    }

    @Test func filesFromWindowsAreReadAndPublicOnesReported() async throws {
        try await Sandbox.with { sandbox in
            let key = try sandbox.write("\u{FEFF}\(secret)\r\n", to: "key")
            try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: key)
            let file = try sandbox.write("\u{FEFF}apps:\r\n- appid: wx1\r\n  secret: { file: key }\r\n", to: "a.yaml")
            let configuration = try Configuration(file: file, environment: [:])
            #expect(configuration.apps[0].secret == Secret(secret) && configuration.warnings.isOne(saying: "chmod"))
        }
    }

    @Test func membershipReadsNeitherAppsNorSecrets() async throws {
        try await Sandbox.with { sandbox in
            let file = try sandbox.write(
                cluster("redis://h") + "node: { id: a, tls: 1 }\napps:\n- [broken",
                to: "a.yaml"
            )
            let membership = try #require(try Configuration.membership(file: file, environment: [:]))
            #expect(membership.node == NodeName("a") && membership.cluster.redis.description == "h:6379")
            #expect(try Configuration.membership(file: nil, environment: [:]) == nil)
        }
    }

    @Test func aPrivateKeyIsNeverPrinted() async throws {
        try await Sandbox.with { sandbox in
            let certificate = try await Certificate.make(in: sandbox)
            let keyLine = try readFile(certificate.keyPath).split(separator: "\n")[1]
            let node = try read("node: { tls: { certificate: tls.pem, key: tls.pem.key } }", in: sandbox.path).node

            var printed = String(reflecting: node)
            dump(node, to: &printed)

            #expect(printed.contains(certificate.keyPath))
            #expect(!printed.contains(keyLine))
        }
    }

    @Test func certificatesAreCheckedForChainKeyAndExpiry() async throws {
        try await Sandbox.with { sandbox in
            let authority = try await Certificate.make(in: sandbox, as: "ca", days: 3)
            let leaf = try await Certificate.make(in: sandbox, as: "leaf", by: authority)
            _ = try sandbox.write(readFile(leaf.path) + readFile(authority.path), to: "full.pem")
            func node(_ certificate: String, key: String = "leaf", _ more: String = "") -> String {
                "node: { tls: { certificate: \(certificate).pem, key: \(key).pem.key }, \(more) }"
            }
            let folder = sandbox.path
            #expect(try read(node("leaf"), in: folder).warnings.isOne(saying: "without its chain"))
            #expect(try read(node("full"), in: folder).warnings.isEmpty)
            #expect(try read(node("leaf", "peers-ca: ca.pem"), in: folder).warnings.isEmpty)
            #expect(try read(node("ca", key: "ca"), in: folder).warnings.isOne(saying: "renew it"))
            #expect(mistakes(node("ca"), in: folder).isOne(saying: "another certificate"))
            _ = try sandbox.write(readFile(leaf.path) + readFile(authority.path).dropLast(40), to: "cut.pem")
            #expect(mistakes(node("cut"), in: folder).isOne(saying: "certificates in PEM"))
            let lock = [
                "pkey", "-in", leaf.keyPath, "-aes128", "-passout", "pass:1234", "-out", "\(folder)/locked.pem.key",
            ]
            try await Finished(running: "openssl", lock).checked()
            #expect(mistakes(node("leaf", key: "locked"), in: folder).isOne(saying: "without a password"))
            #expect(try read("wechat: { ca: ca.pem }", in: folder).wechat.ca == authority.path)
        }
    }
}
