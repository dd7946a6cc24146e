import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperStore

/// One node's registry, and the order in which a new entry reaches Redis, the disk and the node.
///
/// Method calls must not overlap. The `Registrar` serializes them.
struct Replica: Sendable {
    /// Enough batches to restore the largest possible registry, even if other nodes are restoring it too.
    private static let maxPushes = 1000
    /// How long an expired entry is remembered, in case this node's clock is ahead.
    private static let expiryMarginSeconds = 3600
    private static let expiryPeriodSeconds = 60

    /// What other tasks see of this replica.
    let published: PublishedState
    /// Nil until the node runs.
    var node: (any DirectoryApplier)?

    private var registry: Registry
    private var directory: Directory
    private var entryFailures: [RegistryFailure]
    /// Nil on a single node.
    private var follower: LogFollower?
    private var copy: LocalCopy
    private var savedKeys: SavedCallbackKeys

    init(file: Configuration, saved: SavedRegistry, log: RegistryLog?) {
        let state = Registrar.State(registry: Registry(file: file, copy: saved.contents))
        published = PublishedState(state)
        registry = state.registry
        directory = state.directory
        entryFailures = state.entryFailures
        follower = log.map(LogFollower.init)
        copy = LocalCopy(saved.file, contents: saved.contents)
        savedKeys = SavedCallbackKeys(in: saved.file.callbackKeys)
    }

    var state: Registrar.State {
        Registrar.State(
            registry: registry,
            directory: directory,
            entryFailures: entryFailures,
            storeError: follower?.error,
            diskError: copy.error
        )
    }

    // MARK: A change

    /// Makes a change, or for a preview, returns it without writing anything.
    ///
    /// - Returns: Nil if nothing was done, and a retry may succeed shortly.
    mutating func make(
        _ request: ChangeRequest,
        isPreview: Bool,
        hasCheckedDisk: Bool = false
    ) async throws(ChangeRejection) -> Change? {
        // 1. Catch up. If Redis has just lost data, the other nodes may still write back newer entries.
        await catchUp()
        let outage = follower?.error
        if outage == nil, follower?.isSettled == false { return nil }
        if let outage, !registry.hasSynchronized { throw .storeUnavailable(outage) }

        // 2. Plan.
        let planner = ChangePlanner(
            request: request,
            registry: registry,
            directory: directory,
            unixMilliseconds: Date.now.unixMilliseconds,
            versionID: .random(in: 0 ... .max),
            newKey: GeneratedKey.make(),
            isOffline: outage != nil
        )
        let draft = planner.draft(of: try planner.plan())
        let change = draft.change
        let isWriting = !isPreview && !draft.entries.isEmpty
        if isWriting, !hasCheckedDisk {
            try await requireDisk()
        }

        // 3. Append to Redis, or decide to go on without it.
        var redisFailure = outage.map(ChangeRejection.storeUnavailable)
        if isWriting, redisFailure == nil, let follower {
            var hasLostRace = false
            do {
                hasLostRace = try await !follower.append(draft.entries)
            } catch {
                // Only an error reply proves that nothing was written.
                redisFailure = error.rejection == nil ? .unconfirmed(change.summary) : .storeUnavailable(error)
            }
            if hasLostRace {
                // While other nodes restore the audit trail, checking a slow disk would make us lose every race.
                return hasCheckedDisk ? nil : try await make(request, isPreview: false, hasCheckedDisk: true)
            }
        }
        if let redisFailure, change.effect != .onlyRemovesAccess { throw redisFailure }
        guard isWriting else { return change }
        // Even if Redis has taken the entries, it may roll back.
        follower?.expect(draft.entries)

        // 4. Save. If this fails and the change is in the log, we read it back like any other node's.
        copy.expect(draft.entries)
        do {
            try await copy.save(draft.result)
        } catch {
            throw .unconfirmed(change.summary)
        }

        // 5. Apply.
        registry = draft.result
        await apply(changedApps: change.entries.apps)
        return change
    }

    /// Saves any unsaved entries, or else checks that the disk is writable.
    mutating func requireDisk() async throws(ChangeRejection) {
        do {
            try await copy.check(registry)
        } catch {
            throw .diskUnavailable(error)
        }
    }

    /// Makes the registry take effect on this node.
    private mutating func apply(changedApps: Set<AppID>?) async {
        directory = registry.makeDirectory()
        entryFailures = registry.failures
        published.setTenures(registry.tenures)
        await node?.apply(DirectoryUpdate(directory: directory, file: registry.file, changedApps: changedApps))
    }

    // MARK: Entries from Redis

    /// Exchanges entries with Redis, and applies and saves the new ones.
    ///
    /// Errors are recorded in `state`.
    ///
    /// - Parameter isPoll: Whether to do the routine work too, which no request should wait for: writing a batch of the
    ///   audit trail, deleting expired entries, and rereading the log.
    mutating func catchUp(isPoll: Bool = false) async {
        if isPoll {
            await forgetExpiredEntries(at: Date.now.unixSeconds)
            follower?.rewindIfDue(at: .now)
        }
        do {
            try await exchangeEntries()
            // After an error, only a write shows that Redis accepts writes again.
            if isPoll || follower?.error != nil {
                try await follower?.pushAuditBatch(from: registry.trail)
            }
            follower?.finishExchange(with: nil)
            await finishFirstSynchronization()
        } catch {
            follower?.finishExchange(with: error)
        }
        await saveIfDue()
    }

    private mutating func exchangeEntries() async throws(StoreError) {
        for _ in 0..<Self.maxPushes {
            var added: [RegistryEntry] = []
            do {
                try await follower?.pull(into: &registry, added: &added)
            } catch {
                // Apply what was read, so that a revocation takes effect even if later pages could not be read.
                await accept(added)
                throw error
            }
            await accept(added)

            let isInSync = try await follower?.push(from: registry) ?? true
            if isInSync { return }
        }
        throw .timedOut
    }

    private mutating func finishFirstSynchronization() async {
        guard !registry.hasSynchronized else { return }
        // Redis may have come back empty, so give the other nodes time to write their entries back.
        if let follower, follower.hasEverFailed, !follower.isSettled { return }
        registry.hasSynchronized = true
        await apply(changedApps: [])
    }

    // MARK: Other entries

    /// Applies and saves entries that did not come from Redis, and has them written there later.
    ///
    /// It works even without Redis or a working disk.
    mutating func adopt(_ entries: [RegistryEntry]) async {
        await accept(merge(entries))
        await saveIfDue()
    }

    /// Replaces the configuration file, and adopts entries that take effect together with it.
    mutating func reload(_ file: Configuration, with entries: [RegistryEntry]) async {
        copy.expect(merge(entries))
        let formerKeys = registry.fileCallbackKeys
        registry.setFile(file)
        await applyFile(replacing: formerKeys)
    }

    /// Makes the file take effect, together with a grace period for the callback keys that it has replaced.
    mutating func applyFile(replacing formerKeys: [CallbackKeyPair]) async {
        let retired = registry.entries(
            retiring: formerKeys,
            unixMilliseconds: Date.now.unixMilliseconds,
            versionID: .random(in: 0 ... .max)
        )
        copy.expect(merge(retired))
        if !formerKeys.isEmpty || !registry.fileCallbackKeys.isEmpty {
            savedKeys.markOutdated(at: .now)
        }
        await apply(changedApps: nil)
        await saveIfDue()
    }

    /// See `LocalCopy.close(with:)`.
    mutating func close() async -> StoreError? {
        do {
            try await copy.close(with: registry)
            return nil
        } catch {
            return error
        }
    }

    // MARK: Details

    /// Merges entries that Redis may lack, and returns those that were new.
    private mutating func merge(_ entries: [RegistryEntry]) -> [RegistryEntry] {
        let added = entries.filter { registry.merge($0) }
        follower?.expect(added)
        return added
    }

    /// Applies entries that were just merged, and has them saved later.
    private mutating func accept(_ added: [RegistryEntry]) async {
        guard !added.isEmpty else { return }
        copy.expect(added)
        guard added.contains(where: { $0.auditPosition == nil }) else { return }
        await apply(changedApps: added.apps)
    }

    private mutating func saveIfDue() async {
        await copy.saveIfDue(registry, at: .now)
        // The former callback keys must stay on disk until their entries are there.
        if copy.isUpToDate {
            await savedKeys.saveIfDue(registry, at: .now)
        }
    }

    private mutating func forgetExpiredEntries(at unixSeconds: Int) async {
        let horizon = unixSeconds - Self.expiryMarginSeconds
        // The clock may also have gone back.
        guard abs(horizon - registry.horizon) >= Self.expiryPeriodSeconds else { return }
        if registry.forgetEntries(expiredBefore: horizon) {
            copy.expectRewrite()
            await apply(changedApps: [])
        }
    }
}

extension [RegistryEntry] {
    /// The apps that these entries add, edit or remove.
    fileprivate var apps: Set<AppID> { Set(compactMap(\.header.name.app)) }
}

extension RegistryEntry.Name {
    fileprivate var app: AppID? {
        switch self {
        case .item(.app(let id)), .subscriber(_, let id): id
        case .item(.client), .expiry, .replacementKey, .revokedClient, .session, .callbackKeys, .suspension, .audit:
            nil
        }
    }
}
