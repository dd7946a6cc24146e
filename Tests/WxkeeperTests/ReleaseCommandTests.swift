import KeeperCore
import KeeperTestKit
import LocalCluster
import Logging
import RedisStore
import Testing

@Suite struct ReleaseCommandTests {
    private func release(_ text: String, as node: String = "a", redisPort: Int = 1) async throws -> Finished {
        try await Folder.with { folder in
            let path = try folder.write(text.replacing(":6379", with: ":\(redisPort)"))
            return try await Program.run(["release", "--config", path], variables: ["WXKEEPER_NODE_ID": node])
        }
    }

    @Test func onlyTheHoldersLease_IsReleased_EvenIfSecretsAreUnreadable() async throws {
        let text = Sample(other: "mistake: 1").text
            .replacing("{ value: \(Sample.secret) }", with: #"{ file: "${CREDENTIALS_DIRECTORY}/secret" }"#)
        try await withRedisServer { redis in
            let store = RedisStore(
                cluster: "default", route: .address(RedisEndpoint(host: "127.0.0.1", port: redis.port)),
                secret: Sample.secret, logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
            var tick = Tick(member: Member(name: NodeName("a"), incarnation: 1, address: "http://a"))
            tick.expired = Heartbeat()
            try #require(try await store.perform(.tick(tick), before: .now + .seconds(30)).isHeld)
            for (node, staysHeld) in [("b", true), ("a", false)] {
                let end = try await release(text, as: node, redisPort: redis.port)
                #expect(end.status == 0 && end.errors.isEmpty, "\(end.errors)")
                #expect(try await store.perform(.tick(tick), before: .now + .seconds(30)).isHeld == staysHeld)
            }
            await store.close()
        }
    }

    @Test(.timeLimit(.minutes(1))) func redisThatIsAwayOrFrozen_EndsWith69() async throws {
        #expect(try await release(Sample().text).status == 69)
        try await withRedisServer { redis in
            try redis.freeze()
            let end = try await release(Sample().text, redisPort: redis.port)
            #expect(end.status == 69)
            try redis.wake()
        }
    }

    @Test func singleNode_HasNothingToRelease() async throws {
        #expect(try await release("apps: []").status == 0)
    }

    @Test func unreadableClusterName_IsNotGuessed() async throws {
        #expect(try await release(Sample(cluster: "  name: ${UNSET}").text).status == 78)
    }
}
