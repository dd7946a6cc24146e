import TestSupport
import Testing

@testable import RedisClient

@Suite(.throttled) struct SlotTests {
    /// The numbers are from `CLUSTER KEYSLOT`.
    @Test(arguments: [("123456789", 12739), ("a}{foo}{b}", 12182), ("foo{}{bar}", 8363)])
    func `a key has the same slot as in Redis`(key: String, slot: Int64) {
        #expect(HashSlot(of: key).number == slot)
    }

    @Test(
        arguments: [
            (.string("::1"), "::1"), (.string("a.example"), "a.example"), (.string(""), "seed"), (.null, "seed"),
            (.string("?"), "10.0.0.1"), (.string("see https://evil.example"), nil),
        ] as [(RedisReply, String?)]
    )
    func `every form of endpoint is understood`(endpoint: RedisReply, host: String?) {
        let metadata = RedisReply.array([.string("ip"), .string("10.0.0.1")])
        let server = RedisReply.array([endpoint, .integer(6379), .string("id"), metadata])
        let reply = RedisReply.array([.array([.integer(0), .integer(16383), server])])

        #expect(SlotMap(reply, slot: HashSlot(of: "a"), sourceHost: "seed").master?.host == host)
    }

    @Test(arguments: [("old", "-MOVED 1 a:1"), ("old", "-CLUSTERDOWN down"), ("foreign", ":0")])
    func `a stale seed does not lead to the wrong master`(actualID: String, probeReply: String) async throws {
        try await withSeed(naming: "old", actualID: actualID, probeReply: probeReply) { staleSeed, _ in
            try await withSeed(naming: "new", actualID: "new", probeReply: ":0") { seed, master in
                let connector = RedisConnector(tls: nil)
                let locator = SlotLocator(seeds: [staleSeed, seed], probeKey: "a", connector: connector)

                let found = try await locator.master()
                #expect(found.endpoint.port == master.port)
            }
        }
    }
}
