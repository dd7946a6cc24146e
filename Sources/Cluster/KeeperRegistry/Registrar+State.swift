package import KeeperConfiguration
package import KeeperCore
import Synchronization

extension Registrar {
    /// A snapshot of the registry, and of how well the node can write it.
    package struct State: Sendable {
        package let registry: Registry
        /// The combined apps and clients from the registry and the configuration file.
        package let directory: Directory
        /// Problems with the entries themselves.
        package let entryFailures: [RegistryFailure]
        /// Why the last exchange with the store failed.
        package let storeError: StoreError?
        /// Why the last attempt to write to `node.state` failed.
        package let diskError: StoreError?

        /// Whether a change is likely to succeed on this node.
        package var acceptsChanges: Bool { storeError == nil && diskError == nil }
        /// Whether a change that only removes access is likely to succeed on this node.
        package var acceptsRevocations: Bool { diskError == nil && (storeError == nil || registry.hasSynchronized) }

        /// Whether the local copy has every entry.
        package var isOnDisk: Bool { diskError == nil && registry.hasSynchronized }
    }
}

extension Registrar.State {
    /// Creates the state of a registry that has met no errors.
    package init(registry: Registry) {
        self.init(
            registry: registry,
            directory: registry.makeDirectory(),
            entryFailures: registry.failures,
            storeError: nil,
            diskError: nil
        )
    }
}

/// The latest state of a `Replica`, which any task can read without waiting for a job.
final class PublishedState: Sendable {
    private let latestState: Mutex<Registrar.State>
    private let latestTenures: Mutex<Tenures>

    init(_ state: Registrar.State) {
        latestState = Mutex(state)
        latestTenures = Mutex(state.registry.tenures)
    }

    var state: Registrar.State { latestState.withLock { $0 } }
    var tenures: Tenures { latestTenures.withLock { $0 } }

    /// Publishes the state after a job.
    func set(_ state: Registrar.State) {
        latestState.withLock { $0 = state }
        setTenures(state.registry.tenures)
    }

    /// Publishes the tenures during a job, before their directory takes effect.
    func setTenures(_ tenures: Tenures) {
        latestTenures.withLock { $0 = tenures }
    }
}
