import Foundation
import KeeperCore
import Testing

@testable import KeeperConfiguration

/// `docs/configuration.md` against the program, so that the document cannot rot.
@Suite struct DocumentationTests {
    let document: String

    init() throws {
        let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appending(path: "../..")
        document = try String(contentsOf: root.appending(path: "docs/configuration.md"), encoding: .utf8)
    }

    @Test func everyExample_IsGood() throws {
        let examples = document.matches(of: /```yaml\n(.*?)```/.dotMatchesNewlines()).map { String($0.1) }
        #expect(examples.count == 3)
        let variables = [
            "REDIS_PASSWORD": "p", "NEWS_APPSECRET": "app-secret-01234567", "CLUSTER_SECRET": "cluster-secret-0123",
            "SHOP_KEY": "wxk_0123456789abcdef",
        ]
        let files = Dictionary(
            uniqueKeysWithValues: ["cluster", "shop", "operator", "alarms"].map { name in
                ("/run/credentials/\(name)", name == "alarms" ? "https://example.com/hook" : "\(name)-0123456789abc")
            })
        for example in examples {
            #expect(problems(example, variables: variables, files: files).isEmpty)
        }
        let complete = try configuration(examples.first, variables: variables, files: files)
        #expect(complete.apps.count == 2 && complete.clients.count == 2)
    }

    @Test func environmentExample_IsGood() throws {
        let example = try #require(document.firstMatch(of: /```sh\n(WXKEEPER_.*?)```/.dotMatchesNewlines())?.1)
        let variables = example.split(separator: "\n").map { $0.split(separator: "=", maxSplits: 1).map(String.init) }
        #expect(problems(nil, variables: Dictionary(uniqueKeysWithValues: variables.map { ($0[0], $0[1]) })).isEmpty)
    }

    @Test func everyKey_IsExplained() {
        let sections = [
            (
                "node.",
                ConfigurationReader.knownInNode.flatMap { $0 == "tls" ? TLSReader.known.map { "tls.\($0)" } : [$0] }
            ),
            ("wechat.", ConfigurationReader.knownInWeChat),
            (
                "cluster.",
                ConfigurationReader.knownInCluster.flatMap { key in
                    switch key {
                    case "lease": ["lease.ttl"]
                    case "redis-tls": RedisReader.known.map { "redis-tls.\($0)" }
                    case "sentinel": RedisReader.knownOfSentinel.map { "sentinel.\($0)" }
                    default: [key]
                    }
                }
            ),
            ("alarms.", ConfigurationReader.knownInAlarms), ("audit.", AuditReader.known), ("apps[].", AppReader.known),
            ("clients[].", ClientReader.known),
        ]
        #expect(sections.map { String($0.0.prefix(while: \.isLetter)) }.sorted() == ConfigurationReader.known.sorted())
        for (path, keys) in sections {
            for key in keys { #expect(document.contains("| `\(path)\(key)` |"), "\(path)\(key)") }
        }
    }

    @Test func everyAlarm_IsExplained_ByTheWordThatIsSent() {
        for kind in Alarm.Kind.allCases {
            #expect(document.contains("`\(kind.rawValue)`"), "\(kind.rawValue)")
            #expect(kind.rawValue.allSatisfy { ("a"..."z").contains($0) || $0 == "-" }, "\(kind.rawValue)")
        }
    }

    @Test func everyVariable_IsExplained() {
        for variable in EnvironmentVariable.allCases { #expect(document.contains("| `\(variable.rawValue)` |")) }
    }

    @Test func defaultTimes_AreThoseOfTheProgram() {
        let usual = Schedule()
        for (key, time) in [
            ("cluster.lease.ttl", usual.ttl), ("wechat.timeout", usual.callTimeout), ("wechat.overlap", usual.overlap),
            ("wechat.watch", usual.watch),
        ] {
            #expect(document.contains("| `\(key)` | duration | `\(DurationText.write(time))` |"), "\(key)")
        }
        #expect(document.contains("| \(DurationText.write(usual.callWindow)) |"))
    }
}
