import ClusterObservation
import Foundation
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import KeeperCore
import LocalCluster
import Testing

@testable import KeeperHTTP

/// Clients that come by certificate: each is itself, nobody is somebody else, and nobody needs one.
@Suite struct CertificateTests {
    /// A server by TLS, and what its callers have.
    private struct Hall: Sendable {
        let server: KeeperServer
        let port: Int
        let folder: Folder
        /// What the server shows.
        let shown: Certificate
        /// Who vouches for callers.
        let authority: Certificate

        /// A caller that shows a certificate with these names, which `authority` has signed.
        func caller(_ names: String, by authority: Certificate?) async throws -> Trust {
            let own = try await Certificate.make(for: names, in: folder, as: "\(UUID())", by: authority)
            return try Trust(authorities: shown.path, showing: (own.path, own.keyPath))
        }

        /// One that shows none.
        func stranger() throws -> Trust { try Trust(authorities: shown.path) }

        /// The status and the token, if there is one, of a question on a connection of its own.
        func ask(_ path: String, as caller: Trust, key: String? = nil) async throws -> Answer {
            try await Trust.$current.withValue(caller) { try await ClusterObservation.ask(port, .get(path, key: key)) }
        }
    }

    private static let clients = [
        Client(
            id: "shop", keys: [], certificate: .uri("spiffe://shop/web"), apps: .only([AppID("wx1")]),
            scopes: [.read]),
        Client(
            id: "pay", keys: [ClientKey(KeyDigest(of: "pay-key"))], certificate: .dns("pay.example"),
            apps: .only([AppID("wx2")]), scopes: [.read]),
    ]

    private func withHall(
        mostConnections: Int = KeeperServer.mostConnections, _ body: @Sendable (Hall) async throws -> Void
    ) async throws {
        let provider = FakeProvider()
        provider.change { state in
            for app in ["wx1", "wx2"] {
                state.readings[AppID(app)] = .example("TOKEN-\(app)", expiresIn: 3599)
            }
        }
        let registry = AccessRegistry(
            clients: try ClientDirectory(Self.clients, apps: World.knownApps),
            apps: KnownApps(World.knownApps.map { KnownApp(id: $0) }))
        try await Folder.with { folder in
            let shown = try await Certificate.make(for: "IP:127.0.0.1", in: folder)
            let authority = try await Certificate.make(for: "DNS:authority", in: folder, as: "authority")
            let text = { (path: String) in try String(contentsOfFile: path, encoding: .utf8) }
            let material = TLSMaterial(
                certificates: try text(shown.path), key: try text(shown.keyPath),
                clientAuthorities: try text(authority.path))
            let server = try World.server(
                provider, registry: registry, mostConnections: mostConnections, tls: try ServerTLS(material))
            try await server.application.test(.live) { client in
                let port = try #require(client.port)
                try await body(
                    Hall(server: server, port: port, folder: folder, shown: shown, authority: authority))
            }
        }
    }

    /// The same bytes from different callers, on every event loop and often enough to be recognised.
    @Test func sameBytes_AreAnsweredToEachCertificate_ItsOwn() async throws {
        try await withHall { hall in
            let shop = try await hall.caller("DNS:else.example,URI:spiffe://shop/web", by: hall.authority)
            let pay = try await hall.caller("DNS:PAY.example", by: hall.authority)
            let nobody = try hall.stranger()
            let answers: [(Trust, Int, String?)] = [
                (shop, 200, "TOKEN-wx1"), (pay, 200, "TOKEN-wx2"), (nobody, 401, nil),
            ]
            for _ in 0..<8 {
                for (caller, status, token) in answers {
                    try await Trust.$current.withValue(caller) {
                        try await Connection.open(to: hall.port) { connection in
                            for _ in 0..<4 {
                                let answer = try await connection.ask(.get("/token"))
                                #expect(answer.status == status && answer.token == token)
                            }
                        }
                    }
                }
            }
        }
    }

    /// By TLS as without.
    @Test func idleCallers_MakeRoom() async throws {
        try await withHall(mostConnections: 3) { hall in
            @Sendable func open(_ left: Int) async throws {
                guard left > 0 else { return }
                try await Connection.open(to: hall.port) { connection in
                    #expect(try await connection.ask(.get("/livez")).status == 200)
                    try await open(left - 1)
                }
            }
            try await Trust.$current.withValue(hall.stranger()) { try await open(20) }
        }
    }

    @Test func key_DecidesBeforeTheCertificate() async throws {
        try await withHall { hall in
            let shop = try await hall.caller("URI:spiffe://shop/web", by: hall.authority)
            #expect(try await hall.ask("/token", as: shop, key: "pay-key").token == "TOKEN-wx2")
            #expect(try await hall.ask("/token", as: shop, key: "wrong-key").status == 401)
            #expect(try await hall.ask("/token?appid=wx2", as: shop).status == 403)
            #expect(try await hall.ask("/status", as: shop).status == 403)
            #expect(try await hall.ask("/internal/refresh", as: shop).status == 401, "nodes know each other otherwise")
        }
    }

    @Test func certificate_IsEnough_OnWeChatsOwnPaths() async throws {
        try await withHall { hall in
            let path = "/cgi-bin/token?grant_type=client_credential&secret=anything&appid="
            let shop = try await hall.caller("URI:spiffe://shop/web", by: hall.authority)
            let nobody = try hall.stranger()
            for _ in 0..<4 {
                #expect(try await hall.ask(path + "wx1", as: shop).token == "TOKEN-wx1")
                #expect(try await hall.ask(path + "wx2", as: shop).fields.errcode == 40125)
                #expect(try await hall.ask(path + "wx1", as: nobody).fields.errcode == 40125)
            }
        }
    }

    @Test func certificate_IsNotNeeded() async throws {
        try await withHall { hall in
            let nobody = try hall.stranger()
            #expect(try await hall.ask("/livez", as: nobody).status == 200)
            #expect(try await hall.ask("/token", as: nobody, key: "pay-key").token == "TOKEN-wx2")
        }
    }

    @Test func certificateOfNobody_IsRefused_WithItsName() async throws {
        try await withHall { hall in
            for (names, shown) in [("URI:spiffe://shop/webb", "spiffe://shop/webb"), ("IP:10.0.0.1", "no DNS name")] {
                let answer = try await hall.ask("/token", as: try await hall.caller(names, by: hall.authority))
                #expect(answer.status == 401 && answer.body.contains(shown))
            }
            #expect(hall.server.refusals.counts[401] == 2)
        }
    }

    /// What it says of itself may be as good as it likes.
    @Test func certificateOfAnotherAuthority_EndsTheConnection_AndIsCounted() async throws {
        try await withHall { hall in
            let forger = try await hall.caller("URI:spiffe://shop/web", by: nil)
            await #expect(throws: (any Error).self) { try await hall.ask("/livez", as: forger) }
            try await eventually("it is counted") { hall.server.refusals.counts[401] == 1 }
        }
    }

    @Test func certificate_EndsOnItsLastDay_OnOpenConnectionsToo() throws {
        let directory = try ClientDirectory(Self.clients, apps: [])
        let certificate = CallerCertificate(names: [.dns("else"), .dns("pay.example")], end: .now + 60)
        #expect(directory.client(showing: certificate)?.id == "pay")
        #expect(directory.client(showing: certificate, at: certificate.end) == nil)
        #expect(RequestFailure.opensNothing(CallerCertificate(names: [], end: .now)).message.contains("has ended"))
    }

    @Test func twoClients_CannotHaveOneName() {
        let clients = ["a", "b"].map {
            Client(id: $0, keys: [], certificate: .dns("pay.example"), apps: .all, scopes: [])
        }
        #expect(throws: ClientDirectory.Conflict.sameCertificate("a", "b")) { try ClientDirectory(clients, apps: []) }
    }

    /// A browser shows its certificate to whoever a page makes it ask.
    @Test func pageOfAnotherSite_CannotUseTheBrowsersCertificate() {
        let fields: HTTPFields = [.secFetchSite: "cross-site", .contentType: "text/plain"]
        let head = HTTPRequest(
            method: .post, scheme: nil, authority: "n", path: "/operate/step-down", headerFields: fields)
        let request = Request(head: head, body: .init(buffer: .init()))
        #expect(request.borrowsKeyForAnotherSite && request.mayBeAForm)
    }

    @Test(arguments: [
        ("spiffe://shop/pay", CertificateName.uri("spiffe://shop/pay")), ("Pay.Example.com", .dns("pay.example.com")),
        ("urn:uuid:0", .uri("urn:uuid:0")), ("localhost", .dns("localhost")), ("*.example.com", nil), ("", nil),
        ("a..b", nil), ("10.0.0.1:80", nil), ("spiffe://a b", nil), ("spiffe://ä", nil), ("ä.example", nil),
        (String(repeating: "a", count: 64), nil), ("://x", nil),
    ])
    func name_IsADNSNameOrAURI(text: String, name: CertificateName?) { #expect(CertificateName(text) == name) }
}
