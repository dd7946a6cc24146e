import KeeperConfiguration
import KeeperCore
import KeeperHTTP
import KeeperStore
import Testing

@testable import WeChatCallbacks

@Suite struct PushVerdictTests {
    /// A push for one subscriber, in safe mode unless `isPlain`.
    private func push(replies: Subscriber.Replies, isPlain: Bool = false) throws -> IncomingPush {
        let directory = try Directory(subscribers: "{ id: bot, url: 'http://a', replies: \(replies.rawValue) }")
        let app = try #require(directory.app(id: "wx1"))
        let keys = CallbackKeys(token: "AAAAA", aesKey: isPlain ? nil : Vector.weChatKey)
        let query = RequestParameters(query: ArraySlice("signature=a".utf8))
        return IncomingPush(Array("<xml/>".utf8), for: app, keys: keys, query: query)
    }

    @Test(arguments: [Subscriber.Replies.never, .ifInTime])
    func `a push for a queue is not acknowledged unless it is stored`(replies: Subscriber.Replies) throws {
        #expect(PushVerdict(for: try push(replies: replies), storedAs: nil) == .silence)
    }

    @Test func `a replier is asked only about an event that is claimed for it`() throws {
        let push = try push(replies: .ifInTime)

        #expect(PushVerdict(for: push, storedAs: .claimed) == .replyIfInTime(try #require(push.replier)))
        #expect(PushVerdict(for: push, storedAs: .stored) == .success)
        #expect(PushVerdict(for: push, storedAs: .duplicate) == .duplicate)
    }

    @Test(arguments: [Arrival.Outcome.stored, .duplicate, nil])
    func `a subscriber that alone replies is asked whatever the inbox says`(outcome: Arrival.Outcome?) throws {
        let push = try push(replies: .only)

        #expect(PushVerdict(for: push, storedAs: outcome) == .replyOnly(try #require(push.replier)))
    }

    @Test func `in plain mode nobody is asked unless the signature is known to be new`() throws {
        let push = try push(replies: .only, isPlain: true)

        #expect(PushVerdict(for: push, storedAs: .reusedSignature) == .reusedSignature)
        #expect(PushVerdict(for: push, storedAs: nil) == .silence)
    }

    @Test func `a late reply is a failure, unless it is the success that we have said in its place`() throws {
        let bot = try #require(try push(replies: .ifInTime).replier)
        let decider = try #require(try push(replies: .only).replier)
        let text = PassiveReply.message(Array("<xml/>".utf8))

        #expect(PushVerdict.failure(of: text, from: bot, isLate: false) == nil)
        #expect(PushVerdict.failure(of: text, from: bot, isLate: true) == .lateReply)
        #expect(PushVerdict.failure(of: .nothing, from: bot, isLate: true) == nil)
        #expect(PushVerdict.failure(of: .nothing, from: decider, isLate: true) == .lateReply)
    }
}
