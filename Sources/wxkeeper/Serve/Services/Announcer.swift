import KeeperConfiguration
import ServiceLifecycle
import Synchronization
import SystemPackage

/// Announces the node's address to local commands until just before the port closes.
///
/// The process outlives its port while it finishes requests, and any user can bind the port then. See `LocalNode`.
final class Announcer: Service {
    private enum State {
        case starting
        case announced(descriptor: FileDescriptor)
        case withdrawn
    }

    /// How long the port stays open for a command that has just read the announcement and is about to connect.
    private static let connectTime = Duration.milliseconds(250)
    private static let diskTimeout = Duration.seconds(1)

    private let node: NodeSettings
    private let configurationFile: String?
    private let hasGeneratedKeys: Bool
    private let state = Mutex(State.starting)

    init(node: NodeSettings, configurationFile: String?) {
        self.node = node
        self.configurationFile = configurationFile
        hasGeneratedKeys = [.admin, .programs].contains { DefaultKey($0, stateDirectory: node.state).exists }
    }

    /// Call this once the port is bound.
    ///
    /// If the disk hangs, this returns after a second, and the announcement follows when the disk responds.
    func announce() async {
        _ = try? await BlockingWork.run(within: Self.diskTimeout) { self.writeAnnouncement() }
    }

    func run() async throws {
        try await gracefulShutdown()
        state.withLock { state in
            if case .announced(let descriptor) = state {
                try? descriptor.close()
            }
            state = .withdrawn
        }
        if hasGeneratedKeys {
            try await Task.sleep(for: Self.connectTime)
        }
    }

    private func writeAnnouncement() {
        guard let descriptor = LocalNode.record(node, configurationFile: configurationFile) else { return }
        state.withLock { state in
            // The port may have closed while the disk was writing.
            guard case .starting = state else {
                try? descriptor.close()
                return
            }
            LocalNode.announce(descriptor)
            state = .announced(descriptor: descriptor)
        }
    }
}
