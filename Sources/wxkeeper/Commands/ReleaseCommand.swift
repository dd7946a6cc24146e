internal import ArgumentParser
internal import KeeperConfiguration
internal import KeeperCore
internal import Logging
internal import RedisStore

/// Frees the lease of a node that has died, so that the others need not wait for `lease.ttl`.
struct ReleaseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "release",
        abstract: "Give up the lease of a node that has died, so that another node takes over at once.",
        discussion: """
            The systemd unit runs this whenever the node has stopped. It does nothing if the node does not hold the \
            lease or has no cluster. Ends with 69 if Redis does not answer within three seconds; the lease then \
            expires by itself.
            """
    )

    private static let timeout = Duration.seconds(3)

    @Option(name: .long, help: "The node's configuration file. Without it, the WXKEEPER_… variables alone are read.")
    var config: String?

    func run() async throws {
        try await telling {
            do {
                guard let membership = try ConfigurationFile.loadMembership(config) else { return }
                // A release seals and opens nothing, so it needs no secret.
                let store = RedisStore(
                    cluster: membership.cluster, route: membership.redis.route, secret: "",
                    logger: Logger(label: "release") { _ in SwiftLogNoOpLogHandler() })
                _ = try await store.perform(.release(membership.node), before: .now + Self.timeout)
                await store.close()
            } catch let problems as ConfigurationProblems {
                throw CommandFailure(status: .configuration, message: "\(problems)")
            } catch let error as StoreError {
                throw CommandFailure(
                    status: ExitStatus(error), message: "the lease will have to expire by itself: \(error.sentence)")
            }
        }
    }
}
