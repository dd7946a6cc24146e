import CurlClient
import Foundation
import Hummingbird
import HummingbirdTesting
import KeeperTestKit
import Testing

@testable import KeeperCore
@testable import KeeperHTTP

/// Refresh requests between nodes.
@Suite struct ForwarderTests {
    private static let request = RefreshRequest(app: AppID("wx1"), reason: .report(of: "OLD"))
    private let log = LogBook()
    private let leader = FakeProvider()

    private func forward(
        to port: Int, secret: ClusterSecret = World.secret, incarnation: Incarnation = Member.example().incarnation,
        skew: Int64 = 0
    ) async -> RefreshAnswer? {
        var forwarder = HTTPForwarder(secret: secret, client: CurlClient(), logger: log.logger)
        forwarder.clock = { ReplayGuard.now + skew }
        let member = Member(name: NodeName("a"), incarnation: incarnation, address: "http://127.0.0.1:\(port)/")
        return await forwarder.forward(
            Forward(request: Self.request, leader: member, sentAt: .origin), before: .now + .seconds(60))
    }

    private func message(time: Int64 = ReplayGuard.now) -> ForwardMessage {
        ForwardMessage(request: Self.request, recipient: Member.example().incarnation, time: time)
    }

    @Test(arguments: [
        RefreshAnswer.example("NEW"), .tooSoon(retryAfter: .milliseconds(9001)), .noLeader,
        .refused(Trouble(errcode: 40164, summary: "invalid ip", contact: .shutOut), retryAfter: .seconds(60)),
    ])
    func answer_ArrivesUnchanged(answer: RefreshAnswer) async throws {
        leader.change { $0.answer = answer }
        #expect(try await World.withServer(leader) { await forward(to: $0) } == answer)
        #expect(leader.asked == [.init(app: AppID("wx1"), reason: .report(of: "OLD"), isForwarded: true)])
    }

    @Test(arguments: [-3_600_000, 3_600_000]) func clocks_MayDiffer(skew: Int64) async throws {
        #expect(try await World.withServer(leader) { await forward(to: $0, skew: skew) } == .noLeader)
        #expect(leader.asked.count == 1)
    }

    @Test func nodeOfAnotherCluster_IsNeitherServedNorBelieved() async throws {
        let other = ClusterSecret([1, 2, 3], cluster: "test")
        #expect(try await World.withServer(leader) { await forward(to: $0, secret: other) } == nil)
        #expect(leader.asked.isEmpty && log.told.first?.contains("(HTTP 401) is not from a node") == true)
    }

    @Test func requestForAnotherProcess_IsRejected() async throws {
        #expect(try await World.withServer(leader) { await forward(to: $0, incarnation: 1) } == nil)
        #expect(leader.asked.isEmpty && log.told.first?.contains("node.advertise") == true)
    }

    @Test func eavesdropper_CannotReadAlterOrReplay() async throws {
        leader.change { $0.answer = .example("SECRET-TOKEN") }
        let sealed = try World.secret.seal(message(), as: .request)
        var altered = sealed
        altered[20] ^= 1
        try await World.server(leader).application.test(.live) { [altered] server in
            for (body, status) in [([], 401), (altered, 401), (sealed, 200), (sealed, 401)] {
                let reply = try await Reply(
                    server.execute(uri: ForwardMessage.path, method: .post, body: ByteBuffer(bytes: body)))
                #expect(reply.status == status && !reply.text.contains("SECRET-TOKEN"))
            }
        }
        #expect(leader.asked.count == 1)
    }

    @Test func reply_OpensOnlyForItsOwnRequest() throws {
        let nonce = UUID()
        let sealed = try World.secret.seal(ForwardReply.answer(.noLeader), as: .reply(to: nonce))
        let opened: [ForwardReply?] = [.reply(to: nonce), .reply(to: UUID()), .request].map {
            World.secret.open(sealed, as: $0)
        }
        #expect(opened == [.answer(.noLeader), nil, nil])
    }

    @Test func replay_IsRejected_HoweverLateItComes() {
        let replays = ReplayGuard(for: Member.example().incarnation)
        let recorded = message(time: 179_000)
        #expect(replays.objection(to: recorded, at: 119_000) == nil)
        for now in stride(from: Int64(119_000), to: 600_000, by: 1000) {
            #expect(replays.objection(to: message(time: now), at: now) == nil)
            #expect(replays.objection(to: recorded, at: now) != nil)
        }
    }

    @Test func tooManyRequests_AreRejected_UntilOldOnesExpire() {
        let replays = ReplayGuard(for: Member.example().incarnation, limit: 2)
        let accepted = [0, 0, 0, 121_000].map { replays.objection(to: message(time: $0), at: $0) == nil }
        #expect(accepted == [true, true, false, true])
    }

    @Test func heldRequest_EndsWhenTheFollowerHangsUp() async throws {
        let leader = FakeProvider(holds: true)
        try await World.withServer(leader) { port in
            await withTaskGroup { group in
                group.addTask { _ = await forward(to: port) }
                _ = await leader.held.first { _ in true }
                group.cancelAll()
            }
            _ = await leader.givenUp.first { _ in true }
        }
    }
}
