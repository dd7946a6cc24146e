import Hummingbird
import Logging
import NIOCore
import Testing

@testable import KeeperCore
@testable import KeeperHTTP

@Suite struct FastReadTests {
    private let known: [(request: String, form: CredentialRead.Form)] = [
        ("GET /token HTTP/1.1\r\nHost: n\r\nAuthorization: Bearer shop-key\r\n\r\n", .token),
        (
            "GET /cgi-bin/token?grant_type=client_credential&appid=wx1&secret=shop-key HTTP/1.1\r\nHost: n\r\n\r\n",
            .weChatToken
        ),
    ]

    /// In each file, `|` separates the pieces in which the bytes arrive.
    @Test(arguments: try Input.all(in: "http-reads"))
    func recognisedRequestsGetTheSameAnswersAsParsedOnes(input: Input) throws {
        let (source, pieces) = (try source(), input.bytes.split(separator: UInt8(ascii: "|")))
        let parsed = try ReadConnection(ReadCache(source), recognises: false).answers(to: pieces)
        let cache = ReadCache(source)
        for (request, form) in known {
            let read = CredentialRead(OneToken.app, form)
            _ = cache.answer(to: read)
            // The cache keeps a request once it has seen it twice.
            for _ in 0..<2 { cache.learn(ByteBuffer(string: request), means: read, by: cache.permission) }
        }
        for _ in 0..<2 { #expect(try ReadConnection(cache, recognises: true).answers(to: pieces) == parsed) }
    }

    private func source() throws -> ReadSource {
        let apps = [OneToken.app, AppID("wx2")]
        let shop = Client(
            id: "shop", keys: [ClientKey(KeyDigest(of: "shop-key"))], apps: .only([OneToken.app]),
            scopes: [.read, .refresh])
        let registry = AccessRegistry(
            clients: try ClientDirectory([shop], apps: apps), apps: KnownApps(apps.map { KnownApp(id: $0) }))
        let me = Member(name: NodeName("a"), incarnation: 1, address: "http://10.0.0.1:2130")
        let server = KeeperServer(
            host: "127.0.0.1", port: 0, me: me, provider: OneToken(), reconfiguring: OneToken(), registry: registry,
            secret: ClusterSecret(Array("cluster-secret-0123".utf8), cluster: "test"),
            logger: Logger(label: "corpus") { _ in SwiftLogNoOpLogHandler() })
        return ReadSource(provider: OneToken(), registry: registry, node: me.name, reader: server.application.responder)
    }
}

/// A node that always serves the same token.
private struct OneToken: CredentialProvider, Reconfiguring {
    static let app = AppID("wx1")
    let readGeneration: UInt64 = 1
    let isDraining = false

    func read(_ app: AppID) -> TokenReading {
        let credential = Credential(
            version: 41, epoch: 7, token: Token("TOKEN"), fingerprint: Fingerprint("f1"), earlier: [],
            life: .seconds(7200), fetchedAt: .origin, expiresAt: .seconds(7200), line: .stable, cause: .missing)
        let reading = Reading(credential: credential, expiresIn: 3599, isStale: false, until: .never)
        return app == Self.app ? .token(reading, until: .now + .seconds(3600)) : .unknownApp
    }

    func owner(of token: Token) -> AppID? { token.secret == "TOKEN" ? Self.app : nil }
    func role() -> NodeHealth.Role { .leader }
    func idleTime() -> Duration { .zero }
    func health() -> NodeHealth { status().health }
    func status() -> NodeStatus { preconditionFailure("reads do not need the status") }
    func measurements() -> Measurements { Measurements() }
    func refresh(_: RefreshRequest, isForwarded: Bool) -> RefreshAnswer { .noLeader }
    func stepDown() -> StepDownOutcome { .noPeer }
    func history(of _: AppID?, most: Int) -> History { History() }
    func note(_: AuditRecord, at _: ContinuousClock.Instant) {}
    func reload() throws(ReloadRefusal) -> Reload { throw ReloadRefusal(problems: []) }
}
