import Foundation
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import KeeperCore
import Logging
import Testing

@testable import KeeperHTTP

/// What the audit is told of callers, and what is not done without it.
@Suite struct AuditTests {
    private static let report = #"{"appid":"wx1","access_token":"OLD-TOKEN"}"#

    private static func provider() -> FakeProvider {
        let provider = FakeProvider.withToken()
        provider.change {
            $0.answer = .example("NEW-TOKEN")
        }
        return provider
    }

    /// Asks a server with this audit, one request after another.
    private func ask(
        _ audit: AuditBook, at provider: FakeProvider = Self.provider(), times: Int = 1, _ method: HTTPRequest.Method,
        _ uri: String, key: String, body: String = ""
    ) async throws -> [Int] {
        let headers: HTTPFields = [.authorization: "Bearer \(key)"]
        return try await World.server(provider, audit: audit).application.test(.live) { server in
            var statuses: [Int] = []
            for _ in 0..<times {
                let answer = try await server.execute(
                    uri: uri, method: method, headers: headers, body: ByteBuffer(string: body))
                statuses.append(answer.status.code)
            }
            return statuses
        }
    }

    @Test func refresh_IsTold_WithWhoAskedAndWhatCameOfIt_AndNoToken() async throws {
        let (audit, provider) = (AuditBook(), Self.provider())
        _ = try await ask(audit, at: provider, .post, "/token/refresh", key: "shop-key", body: Self.report)
        var expected = AuditRecord("/token/refresh", .done)
        expected.client = "shop"
        expected.address = "127.0.0.1"
        expected.app = AppID("wx1")
        expected.reported = World.secret.fingerprint(of: Token("OLD-TOKEN"))
        expected.token = Credential.example("NEW-TOKEN").fingerprint
        expected.refreshed = true
        expected.request = try #require(provider.traces.first ?? nil, "the leader would be told")
        #expect(audit.records == [expected])
        let text = String(decoding: try JSONEncoder().encode(audit.records), as: UTF8.self)
        #expect(!text.contains("TOKEN") && !text.contains("-key"))
    }

    @Test func refreshByTheWayOfWeChat_IsToldToo() async throws {
        let audit = AuditBook()
        let body = #"{"grant_type":"client_credential","appid":"wx1","secret":"shop-key","force_refresh":true}"#
        _ = try await ask(audit, .post, "/cgi-bin/stable_token", key: "", body: body)
        #expect(audit.records.map(\.client) == ["shop"] && audit.records.map(\.what) == ["/cgi-bin/stable_token"])
        #expect(audit.records.first?.refreshed == true)
    }

    @Test func refreshOfAClient_IsNotRefusedForWantOfAnAudit() async throws {
        let full = AuditBook(isFull: true)
        #expect(try await ask(full, .post, "/token/refresh", key: "shop-key", body: Self.report) == [200])
    }

    private static let orders = [
        "/operate/step-down": "", "/operate/refresh": #"{"appid":"wx1"}"#, "/operate/reload": "",
    ]

    @Test func orders_AreTold_BeforeAndAfter_AndNotCarriedOutOtherwise() async throws {
        let operations = try World.server(FakeProvider()).routes.filter {
            if case .client(.operate, _, _) = $0.access { true } else { false }
        }
        #expect(Set(operations.map(\.path)) == Set(Self.orders.keys), "none is left out here")
        for (path, body) in Self.orders {
            let audit = AuditBook()
            _ = try await ask(audit, .post, path, key: "operator-key", body: body)
            #expect(audit.records.map(\.what) == [path, path] && audit.records.first?.outcome == .begun)
            #expect(audit.records.last?.outcome != .begun && audit.records.last?.client == "operator")
            #expect(audit.records.first?.request == audit.records.last?.request)

            let provider = Self.provider()
            let full = AuditBook(isFull: true)
            #expect(try await ask(full, at: provider, .post, path, key: "operator-key", body: body) == [503], "\(path)")
            #expect(provider.stepDowns == 0 && provider.asked.isEmpty)
        }
    }

    @Test func callersWhoAreRefused_AreTold_AndSummedUpWhenThereAreMany() async throws {
        let audit = AuditBook()
        _ = try await ask(audit, .post, "/operate/step-down", key: "shop-key")
        _ = try await ask(audit, .get, "/token?appid=secret-that-is-no-app", key: "nobody")
        #expect(audit.records.map(\.outcome) == [.refused, .refused])
        #expect(audit.records.map(\.errcode) == [403, 401] && audit.records.map(\.client) == ["shop", nil])

        let start = ContinuousClock.now
        let refusals = Refusals(log: RateLimitedLog(Logger(label: "test")), origin: start)
        // Twenty thousand a second, for ten seconds.
        let lines = (0..<200_000).count { number in
            refusals.haveLine(isFirst: number == 150_000, at: start + .microseconds(50 * number))
        }
        #expect(lines == Refusals.otherLines.burst + 9)
        let sum = try #require(refusals.sum(at: start + .seconds(10)))
        #expect(sum.count == 200_000 - lines && sum.outcome == .refused)
        #expect(refusals.sum(at: start + .seconds(11)) == nil, "nothing is left")
        #expect(!refusals.haveLine(isFirst: false, at: start + .seconds(9)))
        #expect(refusals.sum(at: start + .seconds(12)) == nil, "once a minute")
        #expect(refusals.sum(isLast: true, at: start + .seconds(12))?.count == 1)
    }

    @Test(arguments: [(AuditedReads.none, 0), (.sampled, 1), (.all, 5)])
    func reads_AreTold_AsTheConfigurationWants(_ reads: AuditedReads, _ count: Int) async throws {
        for uri in ["/token", "/cgi-bin/token?grant_type=client_credential&appid=wx1&secret=shop-key"] {
            let audit = AuditBook(reads: reads)
            let key = uri == "/token" ? "shop-key" : ""
            #expect(try await ask(audit, times: 5, .get, uri, key: key) == Array(repeating: 200, count: 5))
            #expect(audit.records.count == count, "\(uri)")
            #expect(audit.records.allSatisfy { $0.client == "shop" && $0.app == AppID("wx1") && $0.outcome == .done })
        }
    }

    @Test func sample_HasEachReaderOnceAMinute() {
        let (samples, start) = (ReadSamples(), ContinuousClock.now)
        let read = ReadSamples.Read(client: "shop", app: AppID("wx1"), address: .unspecified)
        var other = read
        other.client = "two"
        #expect(samples.take(read, at: start) && !samples.take(read, at: start + .seconds(59)))
        #expect(!samples.isDue(read, at: start + .seconds(59)) && samples.isDue(other, at: start))
        #expect(samples.take(read, at: start + .seconds(60)))
    }

    @Test func linesThatWereLost_StandInTheMetrics() async throws {
        try await World.server(FakeProvider(), audit: AuditBook(isFull: true)).application.test(.live) { server in
            let answer = try await server.execute(
                uri: "/metrics", method: .get, headers: [.authorization: "Bearer watcher-key"])
            #expect(String(buffer: answer.body).contains("\nwxkeeper_audit_lost_total 7\n"))
        }
    }
}
