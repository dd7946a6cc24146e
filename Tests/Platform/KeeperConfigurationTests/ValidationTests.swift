import KeeperConfiguration
import Localization
import Testing

/// Error messages for invalid configurations.
@Suite struct ValidationTests {
    @Test func `every error is reported with its line number`() throws {
        let yaml = """
            apps:
              - appid: wx2
                api: stabel
            node:
              lisen: 127.0.0.1:1
              drain: 5
              drain: 5s
            """

        let found = errors(yaml, ["WXKEEPER_LISTEN": "2130"])

        try #require(found.map(\.line) == [2, 3, 5, 6, 7, nil])
        let misspelling = """
            wxkeeper.yaml:3: apps[0].api: invalid value "stabel". Expected one of: stable, classic, none. \
            Did you mean stable?
            """
        #expect(found[1].description == misspelling)
        #expect(found[2].text(in: .chinese).hasSuffix("是不是想写 listen？"))
        #expect(found[5].source == "WXKEEPER_LISTEN")
    }

    @Test func `an empty cluster section does not fall back to a single node`() {
        #expect(errors("cluster:").map(\.keyPath) == ["cluster.redis", "cluster.secret"])
    }

    @Test(arguments: [
        cluster("redis://:cluster-${S}@h"),
        cluster("redis://:other-${S}@h", "secondary-secret: { value: 'other-${S}' }"),
        cluster("redis+sentinel://a,b,c/main", "sentinel: { password: { value: 'cluster-${S}' } }"),
    ])
    func `a cluster secret must differ from the Redis passwords`(yaml: String) {
        expectOne(errors(yaml), containing: "must differ from the Redis and Sentinel passwords")
    }

    @Test func `an empty TLS section does not fall back to plain HTTP`() {
        #expect(errors("node: { tls: }").map(\.keyPath).contains("node.tls.certificate"))
    }

    @Test(arguments: [
        (cluster("redis://h", "redis-tls: {}"), "only with rediss://"),
        (cluster("redis://h") + "node: { listen: '0.0.0.0:1' }", "node.advertise"),
        ("node: { state: /dev/null/x }", "directory"),
        ("node: { public: '0.0.0.0:2130' }", "a different port"),
        ("node: { id: '${NONE}' }", "variable NONE is not set"),
        ("node: { id: caf\u{E9} }", "caf<U+00E9>"),
        ("```yaml\nnode: {}\n```", "remove any ``` line"),
        ("node:\n\tid: a", "instead of tabs"),
        ("node:\n  id:a", "space after the colon"),
        ("node: {}\n---\nnode: {}", "second document"),
        ("wechat: { base-url: 'http://far' }", "https://"),
        ("wechat: { proxy: 'socks5://p:1' }", "http://"),
        ("wechat: { ca: /dev/null }", "contains no certificate"),
        ("alarms: { webhook: { value: 'https://h' }, secret: { env: S } }", "dingtalk"),
    ])
    func `an error in a section is reported once`(yaml: String, explanation: String) {
        expectOne(errors(yaml), containing: explanation)
    }

    @Test(arguments: [
        (cluster("redis://h") + app("publish: [wch, { key: WCH_access_token }]"), "conflicts with apps[0].publish[0]"),
        (cluster("redis://h") + app("publish: [{ key: 'wxkeeper:x' }]"), "not matching wxkeeper:"),
        (cluster("redis+cluster://h") + app("publish: [wch]"), "not supported with Redis Cluster"),
        (app("publish: [wch]"), "only with cluster.redis"),
        (app("kind: wecom"), "corpid"),
        (app("callback: { token: { value: abc } }"), "aes-key"),
        (app("callback: { token: { value: abc }, aes-key: { env: S } }"), "43 letters and digits"),
        (app("callback: { token: { value: abc }, mode: plain, aes-key: { env: S } }"), "only with mode: safe"),
        (
            app("callback: { token: { value: abc }, mode: plain, subscribers: [{ id: a }] }"),
            "unless the subscriber has a client"
        ),
        (app("tickets: [agent_config]"), "jsapi, wx_card"),
        (app("js-domains: ['https://a.cn']"), "without https://"),
        (app("base-url: 'http://172.32.0.1'"), "private"),
        (app("base-url: 'http://10.0.0.1.example'"), "private"),
        ("apps: [{ appid: wx1 }, { appid: wx1, secret: { env: S } }]", "conflicts with apps[0].appid"),
        ("apps: [{ appid: wx\u{212A}, secret: { env: S } }]", "letters"),
    ])
    func `an error in an app is reported once`(yaml: String, explanation: String) {
        expectOne(errors(yaml), containing: explanation)
    }

    @Test(arguments: [
        ("{ value: short }", "16 to 512"),
        (#"{ value: '"${S}"' }"#, "in quotes"),
        ("{ env: S, file: f }", "exactly one"),
        ("{ file: /dev/zero }", "too large, the limit is 4 KiB"),
    ])
    func `an error in a secret is reported once`(secret: String, explanation: String) {
        expectOne(errors("apps: [{ appid: wx2, secret: \(secret) }]"), containing: explanation)
    }

    @Test(arguments: [
        (client("calls: [/a]"), "only with can: [call]"),
        (client("can: [call], calls: ['/a/*']"), "without *"),
        (client("from: 10.0.0.1"), "a list"),
        (client("limits: { reads: 0/s }"), "1/s"),
        (client("}, { id: b, apps: all, key: { env: S }"), "conflicts with clients[0].key"),
        ("clients: [{ id: a, key: { env: S } }]", "appids, or all"),
        ("clients: [{ id: a, key: { env: S }, apps: [wx0123456789abcdef] }]", "wx0123456789abcdef"),
        ("clients: [{ id: a, key: { env: S, until: 2027-02-30 }, apps: all }]", "a date"),
    ])
    func `an error in a client is reported once`(yaml: String, explanation: String) {
        expectOne(errors(yaml), containing: explanation)
    }

    @Test(arguments: [
        (client("can: [call], calls: []"), "1 to 100"),
        (client("can: [call], calls: ~"), "1 to 100"),
        (client("can: "), "1 to 100"),
        (client("from: []"), "1 to 100"),
        (client("from: "), "1 to 100"),
        (client("from: [~]"), "missing value"),
        (client("limits: { calls: }"), "1/s"),
        (app("js-domains: []"), "1 to 100"),
        (app("js-domains: "), "1 to 100"),
        ("clients: [{ id: a, key: { env: S, until: }, apps: all }]", "a date"),
    ])
    func `a blank value does not lift a restriction`(yaml: String, explanation: String) {
        expectOne(errors(yaml), containing: explanation)
    }

    @Test(arguments: [
        ("node: # 节点：甲\n  id：a\n  drain: 1s", "："),
        ("node:\n  id: “a”", "“"),
        ("\n" + client("can: [read，refresh]"), "，"),
        ("node:\n  id: a；", "；"),
        ("node:\n  drain: ５s", "ASCII `5`"),
        ("node:\n\u{3000}id: a", "U+3000"),
        ("node:\n  id:\u{A0}a", "U+00A0"),
        ("node:\n  id: a\u{200B}", "U+200B"),
    ])
    func `full-width and invisible characters are reported`(yaml: String, character: String) {
        let found = errors(yaml).filter { $0.description.contains("full-width") }

        expectOne(found, containing: character)
        #expect(found.first?.line == 2)
    }
}
