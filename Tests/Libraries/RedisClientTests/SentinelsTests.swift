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

    /// The replies to `SENTINEL MASTER` and `SENTINEL GET-MASTER-ADDR-BY-NAME`.
    private func reply(master host: String, epoch: Int) -> String {
        let state = "*2\r\n+config-epoch\r\n+\(epoch)\r\n"
        let address = "*2\r\n+\(host)\r\n+6379\r\n"
        return state + address
    }
}
