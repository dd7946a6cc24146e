import Basics
import KeeperConfiguration
import KeeperCore
import Testing

@Suite struct SubscriberTests {
    private static let aesKey = String(repeating: "A", count: 43)

    private func yaml(_ subscribers: String, node: String = "") -> String {
        """
        node: { id: a, \(node) }
        apps:
          - appid: wx1
            secret: { value: the-secret-of-the-app }
            callback: { token: { value: AAAAA }, aes-key: { value: \(Self.aesKey) }, subscribers: [\(subscribers)] }
        """
    }

    private func setting(subscribers: String) throws -> JSONValue {
        let callback = #"{"token":"AAAAA","aes-key":"\#(Self.aesKey)","subscribers":[\#(subscribers)]}"#
        return try JSON.decode(from: #"{"secret":"the-secret-of-the-app","callback":\#(callback)}"#.utf8)
    }

    @Test func `a subscriber inherits the app's keys unless it has its own`() throws {
        let text = yaml("{ id: a, url: 'http://a' }, { id: b, client: b, token: { value: BBBBB }, mode: plain }")
        let subscribers = Directory(try Configuration(yaml: text)).subscribers

        #expect(subscribers.map { $0.token.reveal() } == ["AAAAA", "BBBBB"])
        #expect(subscribers.map { $0.aesKey?.reveal() } == [Self.aesKey, nil])
    }

    @Test(arguments: [
        ("{ id: a }", "[0].url"),
        ("{ id: a, url: 'http://a', client: a }", "[0].url"),
        ("{ id: a, client: a, replies: true }", "[0].replies"),
        ("{ id: a, client: a, types: [] }", "[0].types"),
        ("{ id: a, client: a }, { id: a, client: b }", "[1].id"),
        ("{ id: a, client: a }, { id: b, client: a }", "[1].client"),
        ("{ id: a, url: 'http://a', replies: true }, { id: b, url: 'http://b', replies: only }", "[1].replies"),
    ])
    func `an error is reported with its key path`(subscribers: String, keyPath: String) {
        #expect(errors(yaml(subscribers)).map(\.keyPath) == ["apps[0].callback.subscribers" + keyPath])
    }

    @Test(arguments: [
        ("http://10.0.0.1/wx", "", true), ("http://localhost:8080", "", false), ("http://[::ffff:8.8.8.8]", "", false),
        ("http://169.254.169.254/", "", false), ("http://shop:8080", "", true), ("http://[fd00:ec2::254]/", "", false),
        ("http://127.8.9.1/", "", false), ("http://[::1]/", "", false), ("http://[::ffff:7f00:1]/", "", false),
        ("http://0.0.0.0/", "subscriber-networks: [0.0.0.0/0]", false),
        ("http://127.0.0.1/", "subscriber-networks: [0.0.0.0/0]", false),
        ("http://localhost/", "subscriber-networks: [127.0.0.0/8]", true),
        ("http://10.0.0.1/", "subscriber-networks: [203.0.113.0/24]", false),
        ("http://203.0.113.7/", "subscriber-networks: [203.0.113.0/24]", true),
    ])
    func `the API rejects addresses outside subscriber-networks`(url: String, node: String, isAllowed: Bool) throws {
        let directory = Directory(try Configuration(yaml: yaml("", node: node)))
        let settings = try setting(subscribers: #"{"id":"a","url":"\#(url)"}"#)

        let isAccepted = (try? settings.check(asApp: AppID("wx2"), after: settings, in: directory)) != nil
        #expect(isAccepted == isAllowed)
    }

    @Test func `a patch that lists only an ID keeps the subscriber and its secrets`() throws {
        let before = try setting(subscribers: #"{"id":"a","client":"a","token":"BBBBB"},{"id":"b","client":"b"}"#)
        let patch = try setting(subscribers: #""a",{"id":"c","client":"c"}"#)
        let after = before.patched(asApp: AppID("wx2"), with: patch)

        let subscribers = try #require(after.app(id: AppID("wx2"))?.callback?.subscribers)
        #expect(subscribers.map { "\($0.id.name) \($0.token.reveal())" } == ["a BBBBB", "c AAAAA"])
    }
}
