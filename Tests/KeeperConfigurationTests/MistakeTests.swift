import Basics
import KeeperConfiguration
import KeeperMessages
import Testing

@Suite struct MistakeTests {
    @Test func everyMistakeIsReportedWithItsLine() throws {
        let found = mistakes(
            """
            apps:
              - appid: wx2
                api: stabel
            node:
              lisen: 127.0.0.1:1
              drain: 5
              drain: 5s
            """,
            ["WXKEEPER_LISTEN": "2130"]
        )
        try #require(found.map(\.line) == [2, 3, 5, 6, 7, nil])
        #expect(
            found[1].description
                == #"wxkeeper.yaml:3: apps[0].api: found "stabel"; allowed: stable, classic; did you mean stable?"#
        )
        #expect(found[2].text(in: .chinese).hasSuffix("是不是想写 listen？") && found[5].source == "WXKEEPER_LISTEN")
    }

    @Test func withoutAnyConfigurationTheVariablesAreNamed() {
        let error = #expect(throws: ConfigurationError.self) { try Configuration(file: nil, environment: [:]) }
        #expect(
            error?.problems.map(\.source) == [
                "WXKEEPER_APPID", "WXKEEPER_APPSECRET",
            ]
        )
    }

    @Test func anEmptyClusterIsNotASingleNode() {
        #expect(mistakes("cluster:").map(\.keyPath) == ["cluster.redis", "cluster.secret"])
    }

    @Test func anEmptyTLSSectionIsNotPlainHTTP() {
        #expect(mistakes("node: { tls: }").map(\.keyPath).contains("node.tls.certificate"))
    }

    static let wrong: [(String, String)] = [
        (cluster("unix:///run/redis.sock"), "unix socket"), (cluster("/run/redis.sock"), "unix socket"),
        (cluster("redis://a,b"), "Redis Cluster"), (cluster("redis+cluster://a"), "Redis Cluster"),
        (cluster("redis://h?ssl=true"), "other than ?db="), (cluster("redis://h/1?db=2"), "database"),
        (cluster("redis://:a/b@h"), "%2F"), (cluster("redis://:100%@h"), "%25"), (cluster("redis://p@h"), "colon"),
        (cluster("redis+sentinel://a"), "master"), (cluster("redis://"), "bad host"),
        (cluster("h:6379"), "no redis://"),
        (cluster("redis://h", "redis-tls: {}"), "only with rediss://"),
        (cluster("redis://h") + "node: { listen: '0.0.0.0:1' }", "node.advertise"),
        (cluster("redis://h") + app("publish: [seed, { key: WCH_access_token }]"), "same as in apps[0].publish[0]"),
        (cluster("redis://h") + app("publish: [{ key: 'wxkeeper:x' }]"), "outside wxkeeper:"),
        (app("publish: [seed]"), "only with cluster.redis"), (app("kind: wecom"), "corpid"),
        (app("tickets: [agent_config]"), "jsapi, wx_card"), (app("js-domains: ['https://a.cn']"), "without https://"),
        ("apps: [{ appid: wx1 }, { appid: wx1, secret: { env: S } }]", "same as in apps[0].appid"),
        ("apps: [{ appid: wx\u{212A}, secret: { env: S } }]", "letters"),
        ("apps: [{ appid: wx2, secret: { value: short } }]", "16 to 512"),
        ("apps: [{ appid: wx2, secret: { value: '\"${S}\"' } }]", "in quotes"),
        ("apps: [{ appid: wx2, secret: { env: S, file: f } }]", "exactly one"),
        ("apps: [{ appid: wx2, secret: { file: /dev/zero } }]", "too large"),
        (client("calls: [/a]"), "only with can: [call]"), (client("can: [call], calls: []"), "1 to 100"),
        (client("can: [call], calls: ['/a/*']"), "without *"), (client("from: 10.0.0.1"), "a list"),
        (client("can: [call], calls: ~"), "1 to 100"),
        (client("from: []"), "1 to 100"), (client("from: "), "1 to 100"), (client("can: "), "1 to 100"),
        (app("js-domains: []"), "1 to 100"), (app("js-domains: "), "1 to 100"), (client("limits: { calls: }"), "1/s"),
        ("clients: [{ id: a, key: { env: S, until: }, apps: all }]", "a date"),
        (client("from: [~]"), "found nothing"), (client("limits: { reads: 0/s }"), "1/s"),
        (client("}, { id: b, apps: all, key: { env: S }"), "same as in clients[0].key"),
        ("clients: [{ id: a, key: { env: S } }]", "appids, or all"),
        ("clients: [{ id: a, key: { env: S }, apps: [wx0123456789abcdef] }]", "wx0123456789abcdef"),
        ("clients: [{ id: a, key: { env: S, until: 2027-02-30 }, apps: all }]", "a date"),
        ("wechat: { base-url: 'http://far' }", "https://"), ("wechat: { proxy: 'socks5://p:1' }", "http://"),
        (app("base-url: 'http://172.32.0.1'"), "private"), (app("base-url: 'http://10.0.0.1.example'"), "private"),
        ("wechat: { ca: /dev/null }", "without a certificate"), ("node: { state: /dev/null/x }", "folder"),
        ("alarms: { webhook: { value: 'https://h' }, secret: { env: S } }", "dingtalk"),
        ("node: { id: '${NONE}' }", "unset variable NONE"), ("node:\n  id:a", "space after the colon"),
        ("node: {}\n---\nnode: {}", "second document"),
    ]

    @Test(arguments: wrong)
    func aMistakeIsNamedOnce(yaml: String, words: String) {
        let found = mistakes(yaml)
        #expect(found.isOne(saying: words), "\(found)")
    }

    @Test(arguments: [
        ("node: # 节点：甲\n  id：a\n  drain: 1s", "："), ("node:\n  id: “a”", "“"), ("node:\n\u{3000}id: a", "U+3000"),
        ("\n" + client("can: [read，refresh]"), "，"), ("node:\n  id:\u{A0}a", "U+00A0"),
        ("node:\n  id: a\u{200B}", "U+200B"),
    ])
    func fullWidthAndInvisibleCharactersAreNamed(yaml: String, character: String) {
        let found = mistakes(yaml).filter { $0.description.contains("full-width") }
        #expect(found.isOne(saying: character) && found.first?.line == 2, "\(found)")
    }

    private static let nested = String(repeating: "{a: ", count: 60) + "b" + String(repeating: "}", count: 60)
    private static let keysOfKeys = String(repeating: "? ", count: 60) + "a\n"
    /// Add any input that has crashed or stalled the reader.
    private static let hostile: [String] = [
        "a: &a [x, x]\nb: &b [*a, *a]\nc: &c [*b, *b]\ncluster: *c", "cluster:\n\tredis: x\n  name: \"",
        "apps: " + String(repeating: "[", count: 100_000), String(repeating: "- ", count: 100_000),
        "cluster:\n00\tredis: x\ncluster:\n00\tredis: x", "? [a, b]\n: 1", "\0", "[]", "text",
        #"cluster: { name: "a\u001b[2Jb\n", redis: "redis://h\r\nX: y", "\e\n": 1 }"#,
        keysOfKeys + keysOfKeys, "{ ? \(nested) , ? \(nested) }", "\(nested): 1\n\(nested): 1",
        "cluster: { lease: { ttl: 99999999999999999999s } }",
        "wechat: { overlap: -1s, watch: 1e400s, timeout: 0.0000000001ms }",
        "node: { listen: '[::1]:99999', drain: 9223372036854775807h }",
        cluster("rediss://:p@[2001:db8::1%25eth0]:6380/15?x=y#z"),
        "node: { id: '\(String(repeating: "${S}", count: 100_000))' }",
    ]

    @Test(arguments: hostile.indices)
    func hostileInputGetsShortPrintableErrors(index: Int) {
        let found = mistakes(Self.hostile[index])
        #expect(!found.isEmpty)
        for problem in found {
            let bytes = problem.description.utf8
            #expect(problem.line != nil && bytes.count < 400 && bytes.allSatisfy { $0 >= 0x20 }, "\(problem)")
        }
    }

    @Test(arguments: ["k7/Qz+pL9dX/x2Vb8sR/NmT4rWc1Yh==", "JBSWY3DPEHPK3PXPJBSWY3DP"])
    func aMisplacedSecretIsNeverShown(secret: String) throws {
        let forms = ["'@'", "['@']", "{ '@': 1 }", "{ file: '@' }", "{ env: '@' }", "'${@}'", "'${GIVEN}'", "'@", "*@"]
        for key in try documentedKeys() where !key.hasPrefix("WXKEEPER_") {
            for form in forms {
                let found = mistakes(yaml(setting: key, to: form.replacing("@", with: secret)), ["GIVEN": secret])
                #expect(!found.contains { ($0.description + $0.text(in: .chinese)).contains(secret.prefix(8)) })
            }
        }
    }
}
