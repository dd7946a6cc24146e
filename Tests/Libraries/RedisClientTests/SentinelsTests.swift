import TestSupport
import Testing

@testable import RedisClient

@Suite(.throttled) struct SentinelsTests {
    @Test func `a stale sentinel does not redirect to the old master`() async throws {
        let replies = [
            reply(master: "old", epoch: 1),
            reply(master: "new", epoch: 2),
            reply(master: "old", epoch: 1),
        ]
        try await withFakeServer(replies) { endpoint in
            let connector = RedisConnector(tls: nil)
            let sentinels = Sentinels([endpoint], masterName: "m", server: endpoint, connector: connector)

            for expectedHost in ["old", "new", "new"] {
                let master = try await sentinels.master()
                #expect(master.host == expectedHost)
            }
            await sentinels.close()
        }
    }

    @Test(arguments: 0...2)
    func `the majority wins at equal epochs`(positionOfOutlier: Int) async throws {
        try await withFakeServer([reply(master: "127.0.1.1", epoch: 0)]) { outlier in
            try await withFakeServer([reply(master: "10.0.0.1", epoch: 0)]) { other in
                var endpoints = [other, other]
                endpoints.insert(outlier, at: positionOfOutlier)
                let connector = RedisConnector(tls: nil)

                // The replies race, so try several times.
                for _ in 1...10 {
                    let sentinels = Sentinels(endpoints, masterName: "m", server: other, connector: connector)
                    let master = try await sentinels.master()
                    #expect(master.host == "10.0.0.1")
                    await sentinels.close()
                }
            }
        }
    }

    /// The replies to `SENTINEL MASTER` and `SENTINEL GET-MASTER-ADDR-BY-NAME`.
    private func reply(master host: String, epoch: Int) -> String {
        let state = "*2\r\n+config-epoch\r\n+\(epoch)\r\n"
        let address = "*2\r\n+\(host)\r\n+6379\r\n"
        return state + address
    }
}
