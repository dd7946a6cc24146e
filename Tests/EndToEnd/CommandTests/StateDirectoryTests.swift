import TestSupport
import Testing

/// Tests how a cluster node uses its state directory.
@Suite(.serialized) struct StateDirectoryTests {
    private let serve = "wxkeeper serve --config a.yaml"
    private let adminSection = "clients: [{ id: ops, key: { value: \(clientKey) }, can: [admin] }]\n"

    @Test func `a second node cannot use the same state directory`() async throws {
        try await withClusterNode { machine, _ in
            try await machine.serve()

            let port = try machine.sandbox.port()
            let second = try await machine.start("WXKEEPER_NODE_ID=b WXKEEPER_LISTEN=127.0.0.1:\(port) \(serve)")

            #expect(try await second.ended() == .exited(1))
            #expect(second.output.contains("another process is using"))
        }
    }

    @Test func `a node that restarts with a different id reuses its files`() async throws {
        try await withClusterNode { machine, redis in
            let node = try await machine.serve("WXKEEPER_STATE=state \(serve)")
            try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper client add shop --apps all --can read").checked()
            await node.kill()
            try await redis.run("FLUSHALL")

            try await machine.serve("WXKEEPER_STATE=state WXKEEPER_NODE_ID=b \(serve)")

            #expect(try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper client list").output.contains("shop"))
            #expect(try await machine.run("ls state | grep -v trial | grep registry").output == "registry\n")
        }
    }

    @Test func `a node without a writable directory serves tokens`() async throws {
        try await withClusterNode { machine, _ in
            try await machine.serve("WXKEEPER_STATE=/dev/null/state \(serve)")

            try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper token \(appid)").checked()
        }
    }

    private func withClusterNode(_ body: (Machine, RedisServer) async throws -> Void) async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(in: machine.sandbox)
            try machine.configure(adminSection + clusterSection(redis))
            try await body(machine, redis)
        }
    }
}
