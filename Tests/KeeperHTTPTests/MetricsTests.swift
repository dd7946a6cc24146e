import HTTPTypes
import Hummingbird
import HummingbirdTesting
import Testing

@testable import KeeperCore
@testable import KeeperHTTP

/// What `/metrics` tells besides the figures of `/status`, and that it does not grow with the apps.
@Suite struct MetricsTests {
    private func metrics(
        _ apps: [AppStatus] = [], _ alarms: [Alarm] = [], _ measured: Measurements = Measurements(),
        tellsAllApps: Bool = false
    ) -> [String] {
        var status = NodeStatus.example(apps: apps)
        status.alarms = alarms
        let text = MetricsText(status, measured, .init(), tellsAllApps: tellsAllApps).text
        return text.split(separator: "\n").map(String.init)
    }

    @Test func apps_AreNamed_OnlyIfTheyAreIll() {
        let apps: [AppStatus] = [
            .example("well"), .example("ill", left: nil), .example("robbed"), .example("unsure", isInDoubt: true),
        ]
        let robbery = Alarm(AppID("robbed"), .externalRotation(ExternalRotations(count: 1, age: .zero)))
        func named(_ lines: [String]) -> Set<String> {
            let samples = lines.filter { $0.hasPrefix("wxkeeper_credential_errcode{") }
            return Set(samples.map { String($0.split(separator: "\"")[1]) })
        }
        #expect(named(metrics(apps, [robbery])) == ["ill", "robbed", "unsure"])
        #expect(named(metrics(apps, tellsAllApps: true)) == ["well", "ill", "robbed", "unsure"])
        let lines = metrics(apps)
        for (condition, count) in [("well", 2), ("uncertain", 1), ("failing", 0), ("missing", 1)] {
            #expect(
                lines.contains("wxkeeper_credentials{line=\"stable\",condition=\"\(condition)\"} \(count)"),
                "\(condition)")
        }
    }

    /// Even if each of them is ill, as when WeChat is away.
    @Test func tenThousandApps_TakeNoMoreRoom_ThanAHundred() {
        let trouble = Trouble(summary: "no connection")
        let apps = (0..<10_000).map { number in
            AppStatus.example("wx\(number)", left: .seconds(10_000 - number), trouble: trouble)
        }
        let lines = metrics(apps)
        #expect(lines.count < 1000 && lines.reduce(0) { $0 + $1.utf8.count } < 100_000)
        #expect(lines.contains { $0.contains("\"wx9999\"") }, "those that end first are told")
        #expect(!lines.contains { $0.contains("\"wx0\"") })
        #expect(lines.contains("wxkeeper_credential_least_left_seconds{line=\"stable\"} 1.000"))
    }

    @Test func otherWishesThanAllApps_AreRefused() async throws {
        #expect(try await FakeProvider().ask(.get, "/metrics?apps=all", as: "watcher").status == 200)
        #expect(try await FakeProvider().ask(.get, "/metrics?apps=ill", as: "watcher").status == 400)
    }

    @Test func alarms_AreCountedByKind_InTheWordsOfTheirMessages() {
        let lines = metrics([], [Alarm(AppID("wx1"), .noToken), Alarm(AppID("wx2"), .noToken), Alarm(nil, .noLeader)])
        for (kind, count) in [("no-token", 2), ("no-leader", 1), ("redis-foreign", 0)] {
            #expect(lines.contains("wxkeeper_alarms{kind=\"\(kind)\"} \(count)"), "\(kind)")
        }
        #expect(lines.count { $0.hasPrefix("wxkeeper_alarms{") } == Alarm.Kind.allCases.count)
    }

    @Test func measurements_AreToldAsPrometheusWantsThem() {
        let lines = metrics([], [], .example)
        let name = "wxkeeper_refresh_wait_seconds"
        for line in [
            "# TYPE \(name) histogram", "\(name)_bucket{le=\"0.001\"} 1", "\(name)_bucket{le=\"0.002\"} 1",
            "\(name)_bucket{le=\"0.005\"} 2", "\(name)_bucket{le=\"0.1\"} 3", "\(name)_bucket{le=\"20.0\"} 3",
            "\(name)_bucket{le=\"+Inf\"} 4", "\(name)_sum 30.074", "\(name)_count 4",
            "wxkeeper_wechat_calls_total{kind=\"stable\",outcome=\"not_sent\"} 13",
            "wxkeeper_wechat_calls_total{kind=\"probe\",outcome=\"done\"} 14",
            "wxkeeper_forward_requests_total{outcome=\"failed\"} 10", "wxkeeper_rotations_total{cause=\"due\"} 12",
            "wxkeeper_rotations_total{cause=\"dead\"} 0", "wxkeeper_redis_replacements_total 5",
            "wxkeeper_terms_total{before=\"expired\"} 1", "wxkeeper_lease_lapses_total 9",
        ] { #expect(lines.contains(line), "\(line)") }
    }

    /// By whichever way the answer came.
    @Test(arguments: [true, false]) func answersWithAToken_AreCounted(atOnce: Bool) async throws {
        var server = try World.server(.withToken())
        server.answersReadsAtOnce = atOnce
        try await server.application.test(.live) { client in
            for (uri, key, status) in [("/token", "shop-key", 200), ("/token", "no-key", 401), ("/livez", "", 200)] {
                for _ in 0..<3 {
                    let headers: HTTPFields = [.authorization: "Bearer \(key)"]
                    let reply = try await client.execute(uri: uri, method: .get, headers: headers) { Reply($0) }
                    #expect(reply.status == status)
                }
            }
        }
        #expect(server.readCounts.total == 3)
    }
}
