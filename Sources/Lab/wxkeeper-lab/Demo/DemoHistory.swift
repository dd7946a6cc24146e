import Basics
import CallLog
import ClusterLab
import FoundationEssentials
import KeeperConfiguration
import KeeperStore
import Logging
import Storage

/// Generates 24 hours of sample traffic, so the chart and usage table don't start out empty.
///
/// None of these requests is sent. They are recorded in the demo's Redis with the same code that a node uses.
struct DemoHistory {
    private static let millisecondsPerMinute = 60_000
    private static let minutes = 24 * 60
    /// The campaign sent this many messages in each of the last `campaignMinutes`, and none before that.
    private static let campaignMessagesPerMinute = 300
    private static let campaignMinutes = 15
    /// Traffic by hour (Beijing time), as a fraction of the peak.
    private static let hourlyLoad = [
        0.25, 0.12, 0.06, 0.04, 0.04, 0.07, 0.18, 0.38, 0.6, 0.78, 0.88, 0.85,
        0.92, 0.8, 0.7, 0.68, 0.72, 0.76, 0.8, 0.9, 1, 0.95, 0.72, 0.45,
    ]

    private let recorder: TrafficRecorder

    /// Records the history on behalf of the cluster's first node, and returns once it is in Redis.
    static func record(in cluster: Cluster) async throws {
        let configuration = try Configuration(file: cluster.nodes[0].file, environment: [:])
        guard let settings = configuration.cluster else { throw LabError("the demo's nodes have no Redis") }

        let logger = Logger(label: "demo")
        let keyring = Keyring(settings.secret)
        let redis = RedisStore(cluster: settings.name, route: settings.redis, keyring: keyring, logger: logger)
        let traffic = Traffic(
            configuration,
            store: RedisTrafficStore(in: redis.session),
            keyring: keyring,
            logsCalls: false,
            logger: logger
        )
        DemoHistory(recorder: traffic.recorder).recordDay(endingAt: .now)

        // When it is canceled, `run` flushes what has been recorded and returns.
        await withDiscardingTaskGroup { group in
            group.addTask { await traffic.run(directory: CurrentDirectory(Directory(configuration))) }
            group.cancelAll()
        }
        await redis.close()
    }

    private func recordDay(endingAt end: Date) {
        for minutesAgo in (1...Self.minutes).reversed() {
            let start = end.unixMilliseconds - minutesAgo * Self.millisecondsPerMinute

            var requests: [(time: Int, program: DemoProgram)] = []
            for program in DemoProgram.all {
                for _ in 0..<requestCount(of: program, inMinuteFrom: start, minutesAgo: minutesAgo) {
                    requests.append((start + .random(in: 0..<Self.millisecondsPerMinute), program))
                }
            }
            for request in requests.sorted(by: { $0.time < $1.time }) {
                recordRequest(of: request.program, at: Date(unixMilliseconds: request.time))
            }
        }
    }

    private func requestCount(of program: DemoProgram, inMinuteFrom start: Int, minutesAgo: Int) -> Int {
        if program.client == DemoProgram.campaign.client {
            return minutesAgo <= Self.campaignMinutes ? Self.campaignMessagesPerMinute : 0
        }
        let hourInUTC = start / Self.millisecondsPerMinute / 60
        let hourInBeijing = (hourInUTC + 8) % 24
        let meanCount = Duration.seconds(60) / program.interval * Self.hourlyLoad[hourInBeijing]
        // Rounding at random preserves the mean, even when it is below one.
        return Int(meanCount + .random(in: 0..<1))
    }

    private func recordRequest(of program: DemoProgram, at time: Date) {
        let path = program.request.path
        if program.request == .token || program.request == .ticket {
            recorder.recordRead(
                UsageKey(client: program.client, app: program.app, path: path),
                hasFailed: false,
                at: time
            )
            return
        }

        var call = CallRecord(at: time, client: program.client, app: program.app, path: path)
        call.milliseconds = .random(in: 30...120)
        if Double.random(in: 0..<1) < program.unsubscribedRatio {
            let seconds = String(time.unixMilliseconds / 1000, radix: 16)
            call.errcode = 43004
            call.rid = "\(seconds)-\(Crypto.randomBytes(4).hex)-\(Crypto.randomBytes(4).hex)"
        }
        recorder.recordCall(call)
    }
}
