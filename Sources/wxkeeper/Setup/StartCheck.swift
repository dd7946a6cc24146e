import Alarms
import Basics
import CurlClient
import Glibc
import KeeperConfiguration
import KeeperCore
import KeeperNode
import KeeperRegistry
import KeeperStore
import Localization
import NIOCore
import NIOPosix
import Storage
import Threads

/// Rehearses the steps that `serve` takes after it has read the configuration.
///
/// It writes only temporary files, so it is safe while the node is running.
struct StartCheck {
    private static let nodeTimeout = Duration.seconds(5)
    /// The steps that use the network have their own, much shorter timeouts.
    private static let timeout = Duration.seconds(30)

    /// The configuration, which gains the default clients and the run-time changes as the check runs.
    private(set) var configuration: Configuration
    private(set) var errors: [String] = []
    private(set) var warnings: [String] = []

    private let file: String?
    /// Whether the node runs under the packaged unit, and so has other capabilities than this process.
    private let isPackaged: Bool

    init(_ configuration: Configuration, file: String?, isPackaged: Bool) {
        self.configuration = configuration
        self.file = file
        self.isPackaged = isPackaged
    }

    /// Runs every step, even after an error.
    ///
    /// - Parameter readsRedis: Whether to include the changes that the node has not stored yet.
    mutating func run(readsRedis: Bool) async {
        // The steps block on the disk, so they get a thread that we can abandon.
        let thread = TaskThread(isUrgent: false)
        let result = MultiThreadedEventLoopGroup.singleton.any().makePromise(of: StartCheck.self)
        Task(executorPreference: thread) { [self] in
            var check = self
            await check.runSteps(readsRedis: readsRedis)
            result.succeed(check)
        }

        guard let finished = await result.futureResult.value(before: .now + Self.timeout) else {
            errors.append(CheckPhrase.timedOut(stateDirectory: node.state, after: Self.timeout).translated)
            return
        }
        self = finished
    }

    private mutating func runSteps(readsRedis: Bool) async {
        let running = LocalNode(stateDirectory: node.state)
        for (setting, address) in node.listenAddresses {
            await checkPort(address, setBy: setting, running: running)
        }
        await checkClusterSecret()
        addDefaultClients()
        await addRunTimeChanges(readsRedis: readsRedis, isRunning: running != nil)
        await checkStateDirectory(running: running)
    }

    private var node: NodeSettings { configuration.node }

    // MARK: Ports

    private mutating func checkPort(_ address: HostPort, setBy setting: ListenSetting, running: LocalNode?) async {
        guard let code = await expectedBindErrno(of: address) else { return }
        if code == EADDRINUSE || code == EACCES {
            if running?.uses(port: address.port) == true { return }
            // A cluster node can run without a state directory, and then cannot announce itself.
            if running == nil, await isNodeResponding() {
                warnings.append(CheckPhrase.alreadyRunning(node.id, on: address).translated)
                return
            }
        }
        errors.append("\(setting.key): \(address.bindFailure(errno: code, setting: setting).message)")
    }

    /// Predicts the node's result of binding the address.
    private func expectedBindErrno(of address: HostPort) async -> Int32? {
        let code = address.bindErrno()
        guard code == EACCES, isPackaged else { return code }

        // The unit grants CAP_NET_BIND_SERVICE. Without it, we have to connect to find out whether the port is taken.
        let request = CurlRequest(HTTPURL(isTLS: false, address: address).appending(path: "/livez"))
        do {
            _ = try await CurlClient.shared.send(request, timeout: Self.nodeTimeout)
            return EADDRINUSE
        } catch {
            return error.wasSent ? EADDRINUSE : nil
        }
    }

    /// Whether a node with this name responds at `node.listen`.
    private func isNodeResponding() async -> Bool {
        let request = CurlRequest(node.localURL.appending(path: "/livez"), caFile: node.peersCA)
        let response = try? await CurlClient.shared.send(request, timeout: Self.nodeTimeout)
        return response?.header("X-Wxkeeper-Node") == node.id.rawValue
    }

    // MARK: The state directory

    private mutating func checkStateDirectory(running: LocalNode?) async {
        if let running, !running.isDescribed(by: node, in: file) {
            errors.append(Self.describe(.rejected(.file(.locked, path: node.state))))
        }

        let isSingleNode = configuration.cluster == nil
        do throws(StoreError) {
            guard DirectoryPath.isWritable(node.state) else { throw .file(node.state) }
            if isSingleNode {
                try FileStore.checkAccess(to: node.state)
            }
            try await StateDirectory.checkDatabases(
                in: node.state,
                existing: DirectoryPath.nearestExisting(to: node.state)
            )
        } catch {
            // Tokens alone need no disk in a cluster, and little space on a single node.
            let hasSubscribers = configuration.apps.contains { $0.callback?.subscribers.isEmpty == false }
            let isFatal =
                switch error.rejection {
                case .file(.diskFull, _, _), .file(.lowOnSpace, _, _): hasSubscribers
                default: isSingleNode || hasSubscribers
                }
            if isFatal {
                errors.append(Self.describe(error))
            } else {
                warnings.append(Self.describe(error))
            }
        }
    }

    private static func describe(_ error: StoreError) -> String {
        "node.state: " + error.diskMessage.sentence(in: .user)
    }

    private mutating func checkClusterSecret() async {
        let lastLedger = SecretLedger.read(in: configuration.node.state)
        do {
            guard let warning = try await SecretCheck.run(on: configuration, after: lastLedger) else { return }
            warnings.append(warning.sentence(in: .user))
        } catch {
            errors.append(error.message.sentence(in: .user))
        }
    }

    // MARK: Apps and clients

    private mutating func addDefaultClients() {
        do {
            let clients = try DefaultClients(for: configuration, hasFile: file != nil, isDryRun: true)
            configuration = clients.added(to: configuration)
            warnings += DefaultClients.unusedKeyWarnings(for: configuration).map { $0.sentence(in: .user) }
        } catch is RegistryFile.Unusable {
            // `addRunTimeChanges` reports this.
        } catch {
            errors.append(CommandError(describing: error)?.message ?? "\(error)")
        }
    }

    private mutating func addRunTimeChanges(readsRedis: Bool, isRunning: Bool) async {
        var registry: Registry
        do {
            let copy = try RegistryFile(in: node.state, of: configuration.cluster).read()
            registry = Registry(file: configuration, copy: copy)
        } catch {
            errors.append(error.message.sentence(in: .user))
            return
        }

        if readsRedis, let cluster = configuration.cluster {
            let store = RedisStore.silent(for: cluster)
            // `LiveCheck` reports problems with Redis.
            try? await registry.merge(RegistryLog(in: store, cluster: cluster.name, keyring: Keyring(cluster)))
            await store.close()
        }

        let state = Registrar.State(registry: registry)
        let isUpToDate = configuration.cluster == nil || !configuration.hasAdmin || isRunning || readsRedis
        let review = DirectoryReview(state.directory, isMisspelled: { isUpToDate && !registry.hasRemoved(.client($0)) })
        let entryErrors = state.entryFailures.map { $0.alarm(on: node.id).message }
        errors += (entryErrors + review.errors).map { $0.sentence(in: .user) }
        warnings += review.warnings.map { $0.sentence(in: .user) }
        if state.directory.mayBeIncomplete, !readsRedis {
            warnings.append(CheckPhrase.noLocalCopy.translated)
        }
        configuration = state.directory.configuration
    }
}
