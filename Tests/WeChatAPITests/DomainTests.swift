import CurlClient
import KeeperCore
import Testing

@testable import WeChatAPI

/// WeChat's other domains, and what a failure says about the way there.
@Suite struct DomainTests {
    private let app = AppID("wx1")
    private let good = #"{"access_token":"TOKEN-1","expires_in":7200}"#

    private func api(_ ports: [Int]) throws -> WeChatAPI {
        let bases = try ports.map { try WeChatBaseURL("http://127.0.0.1:\($0)") }
        return WeChatAPI(
            client: CurlClient(), base: try #require(bases.first), fallbacks: Array(bases.dropFirst()),
            accounts: [app: .app(AppSecret("a-secret-of-the-app"))])
    }

    /// A port on which nobody listens (once tcpmux).
    ///
    /// One that was free a moment ago may be another test's by now.
    private let closedPort = 1

    @Test func domainThatCannotBeReached_IsPassedOver_AndAskedLastFromThenOn() async throws {
        try await StubWeChat.with(answer(good)) { stub in
            let api = try api([closedPort, stub.port])
            for call in 1...2 {
                let outcome = await api.fetch(app, .classic, before: .now + .seconds(20))
                #expect(outcome == .issued(token: Token("TOKEN-1"), life: .seconds(7200)))
                #expect(stub.requests.count == call)
            }
        }
    }

    /// Sent once, never twice: the second domain must not be asked where the first may have obeyed.
    @Test func domainThatDoesNotAnswer_IsNotFollowedByAnother() async throws {
        try await StubWeChat.with(nil) { silent in
            try await StubWeChat.with(answer(good)) { other in
                let api = try api([silent.port, other.port])
                let outcome = await api.fetch(app, .classic, before: .now + .seconds(2))
                guard case .unknown(let trouble, _) = outcome else { throw Unexpected(outcome: "\(outcome)") }
                #expect(trouble.contact == .failed)
                #expect(silent.requests.count == 1 && other.requests.isEmpty)
                // But the next call begins with the other.
                let next = await api.fetch(app, .classic, before: .now + .seconds(20))
                #expect(next == .issued(token: Token("TOKEN-1"), life: .seconds(7200)))
            }
        }
    }

    /// A gateway that has lost the WeChat behind it answers for days.
    @Test func domainThatAnswersWithAnErrorPage_IsAskedLastFromThenOn() async throws {
        try await StubWeChat.with("HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n") { broken in
            try await StubWeChat.with(answer(good)) { other in
                let api = try api([broken.port, other.port])
                let outcome = await api.fetch(app, .stable, before: .now + .seconds(20))
                guard case .unknown = outcome else { throw Unexpected(outcome: "\(outcome)") }
                #expect(other.requests.isEmpty, "what may have been obeyed is not sent again")
                let next = await api.fetch(app, .stable, before: .now + .seconds(20))
                #expect(next == .issued(token: Token("TOKEN-1"), life: .seconds(7200)))
            }
        }
    }

    @Test(arguments: [(0.5, 1), (3, 1), (9, 3), (60, 20)])
    func connection_MayTakeLonger_WhereACallMay(seconds: Double, most: Double) {
        #expect(WeChatAPI.connectTimeout(within: .seconds(seconds)) == .seconds(most))
    }

    @Test(arguments: [(40164, Contact.shutOut), (61004, .shutOut), (45011, .met), (-1, .met), (40013, .met)])
    func refusedAddress_IsToldFromOtherRefusals(errcode: Int, contact: Contact) {
        #expect(Refusal(errcode: errcode, errmsg: "no", hiding: []).trouble.contact == contact)
    }

    private struct Unexpected: Error {
        let outcome: String
    }
}
