import Basics
import KeeperCore
import TestSupport
import Testing

@testable import ServerFixtures

/// Sends mutated request targets through the gateway, and checks how nginx interprets each one.
@Suite(.throttled, .enabled(if: hasNginx, "needs nginx")) struct MutatedCallTests {
    private static let forbiddenPaths = [
        "/sns/component/a",
        "/cgi-bin/clear_quota",
        "/cgi-bin/token",
        "/cgi-bin/stable_token",
        "/cgi-bin/component/a",
        "/cgi-bin/service/a",
        "/cgi-bin/openapi/rid/get",
    ]

    @Test func `no mutated request bypasses the access rules`() async throws {
        try await TestServer.withNginx(keepAlive: "600s") { node, _ in
            let reachedCount = try await withThrowingTaskGroup(of: Int.self) { group in
                for seed: UInt64 in 0..<10 {
                    let client = seed.isMultiple(of: 2) ? "bot" : "wide"
                    group.addTask { try await sendMutations(to: node, as: client, seed: seed) }
                }
                return try await group.reduce(0, +)
            }
            #expect(reachedCount > 50)
        }
    }

    /// Returns how many requests reached nginx.
    private func sendMutations(to node: TestServer, as client: String, seed: UInt64) async throws -> Int {
        let pass = try await node.pass(for: client)
        var mutator = Mutator(random: SplitMix64(seed: seed))
        var connection = try await node.connect()
        var reachedCount = 0

        for _ in 0..<(isLongRun ? 1000 : 100) {
            let target = mutator.makeTarget(with: pass)
            let reply = try await connection.send(http("GET \(target)"))
            if reply.header("Connection") == "close" {
                connection = try await node.connect()
            }
            try #require(!reply.body.contains("token-wx1"), "\(target)")
            try #require(reply.status < 500, "\(target)")

            let hasReachedNginx = reply.header("Server") != nil
            if hasReachedNginx {
                try #require(target.percentDecoded.contains(pass), "\(target)")
                try checkEcho(reply.body, for: client, label: "\(target)")
                reachedCount += 1
            }
        }
        return reachedCount
    }

    /// Checks that nginx received an allowed path, and that the only token in the query is the gateway's.
    private func checkEcho(_ echo: String, for client: String, label: Comment) throws {
        let words = echo.split(separator: " ").map(String.init)
        try #require(words.count == 3, label)
        let path = words[1]
        let query = words[2]

        if client == "bot" {
            try #require(path.hasPrefix("/cgi-bin/message/"), label)
        } else {
            try #require(!Self.forbiddenPaths.contains(path.lowercased()), label)
        }
        let fields = query.split { "&;".contains($0) }.map { $0.percentDecoded.lowercased() }
        let tokenFields = fields.filter { $0.hasPrefix("access_token=") }
        try #require(tokenFields == ["access_token=*********"], label)
    }

    private struct Mutator {
        private static let prefixes = [
            "", "", "", "/", "/.", "/cgi-bin/message", "/cgi-bin/message/../..", "/cgi-bin/message/%2e%2e%2f%2E.",
        ]
        private static let paths = forbiddenPaths + ["/cgi-bin/message/send", "/cgi-bin/menu/delete"]
        private static let insertions = [
            "/", "/../", "/./", "%2f", "%00", "%0d%0a", ";", "\\", "#", "?", "&", "\u{212A}", "&access_token=x&",
            ";access_token=x", "&Access%5Ftoken=x&", "&from_appid=hr&",
        ]

        var random: SplitMix64

        /// Returns a target with one to three mutations.
        ///
        /// The path is the most likely part to be mutated, and the pass is among the least likely.
        mutating func makeTarget(with pass: String) -> String {
            let path = pick(Self.prefixes) + pick(Self.paths)
            var parts: [[String]] = [path, "?access_token=", pass, "&a=b"].map { $0.map(String.init) }
            for _ in 0..<pick([1, 1, 2, 3]) {
                let part = pick([0, 0, 0, 1, 2, 3, 3])
                let position = pick(parts[part].indices)
                parts[part][position] = mutate(parts[part][position])
            }
            return parts.joined().joined()
        }

        private mutating func mutate(_ character: String) -> String {
            let extended = character + pick(Self.insertions)
            let replaced = pick(Self.insertions)
            return pick([character.uppercased(), "%" + character.utf8.hex, "", "0", extended, replaced])
        }

        private mutating func pick<Item>(_ items: some Collection<Item>) -> Item {
            items.randomElement(using: &random)!
        }
    }
}
