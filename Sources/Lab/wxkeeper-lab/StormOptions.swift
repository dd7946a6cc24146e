import ArgumentParser
import Basics
import ClusterLab
import FoundationEssentials

/// Options for `drill storm`.
struct StormOptions: ParsableArguments {
    private static let defaultDuration = Duration.seconds(60)
    /// The duration is capped because overlap detection relies on the simulator's bounded call log.
    private static let allowedDuration = Duration.seconds(1)...Duration.seconds(3600)

    @Option(help: "The seed that selects the faults. With --repeat, each run uses the next seed. (default: random)")
    var seed: UInt64?

    @Option(help: "How long to inject faults, such as 90s or 10m. (default: 1m)", transform: parseDuration)
    var duration: Duration?

    @Flag(help: "Run Redis under Sentinel, and add failovers.")
    var sentinel = false

    @Flag(help: "Run a Redis Cluster, and add failovers and resharding. Takes at least three rounds.")
    var redisCluster = false

    @Option(
        help: ArgumentHelp("The directory in which to save the nodes' logs, as storm-SEED.log.", valueName: "directory")
    )
    var logs: String?

    var isAnySet: Bool { seed != nil || duration != nil || redis != .single || logs != nil }

    private var redis: RedisTopology {
        if redisCluster { return .cluster }
        return sentinel ? .sentinel : .single
    }

    func validate() throws {
        if sentinel, redisCluster {
            throw ValidationError("use either --sentinel or --redis-cluster")
        }
    }

    func drill(seed: UInt64, options: Drill.Options) -> StormDrill {
        StormDrill(seed: seed, duration: duration ?? Self.defaultDuration, redis: redis, options: options)
    }

    /// Call this first, so that a bad path fails immediately rather than after the storm.
    func createLogFolder() throws {
        guard let logs else { return }
        do {
            try FileManager.default.createDirectory(atPath: logs, withIntermediateDirectories: true)
        } catch {
            throw LabError("cannot create \(logs); set --logs to a writable directory")
        }
    }

    func saveLogs(of result: StormResult, seed: UInt64) throws {
        guard let logs else { return }
        try result.logs.write(toFile: "\(logs)/storm-\(seed).log", atomically: false, encoding: .utf8)
    }

    private static func parseDuration(_ text: String) throws -> Duration {
        guard let duration = Duration(text: text), allowedDuration.contains(duration) else {
            throw ValidationError("expected a duration from 1s to 1h, such as 90s or 10m")
        }
        return duration
    }
}
