import KeeperConfiguration
import KeeperCore
import KeeperRegistry
import Threads

/// The `NodeLoop`'s input queue.
///
/// All access to the loop goes through this queue. Responses use streams instead of continuations, because a task that
/// waits on a stream resumes as soon as it is cancelled.
struct LoopInbox: Sendable {
    /// The node's state after an event.
    struct Progress: Sendable {
        let state: NodeState
        /// See `Node.hasLeft`.
        let hasLeft: Bool
    }

    typealias Observer = AsyncStream<Progress>.Continuation
    typealias Caller = AsyncStream<RefreshResponse>.Continuation

    enum Input: Sendable {
        case timerFired
        /// An event for the core.
        ///
        /// The observer gets an update after this event and every later one, until its stream is finished. A directory
        /// takes effect together with the event that tells the core about its apps.
        case event(Event, observer: Observer? = nil, directory: Directory? = nil)
        /// The caller is nil if nothing waits for the response.
        case refresh(RefreshRequest, isForwarded: Bool, caller: Caller?)
        /// An entry for the history. It goes through the loop, because only the core can estimate the store's time.
        case operatorRequest(HistoryEntry)
    }

    private static let tickTimeout = Duration.seconds(1)

    let inputs: AsyncStream<Input>
    private let continuation: AsyncStream<Input>.Continuation

    init() {
        let queue = AsyncStream<Input>.makeStream()
        inputs = queue.stream
        continuation = queue.continuation
    }

    /// Queues an input, or returns false if the inbox is closed.
    @discardableResult
    func post(_ input: Input) -> Bool {
        guard case .enqueued = continuation.yield(input) else { return false }
        return true
    }

    /// Queues an event, and waits until the loop has handled it and `isDone` returns true.
    /// - Returns: The node's state at that point, or nil if the task is cancelled or the loop ends first.
    @discardableResult
    func send(
        _ event: Event,
        with directory: Directory? = nil,
        until isDone: @Sendable (Progress) -> Bool = { _ in true }
    ) async -> NodeState? {
        let (updates, observer) = AsyncStream<Progress>.makeStream(bufferingPolicy: .bufferingNewest(1))
        defer { observer.finish() }

        guard post(.event(event, observer: observer, directory: directory)) else { return nil }
        return await updates.first(where: isDone)?.state
    }

    /// Updates the peers in the `ReadTable`, because the last tick may have missed a node that has just started.
    ///
    /// If the store does not reply within a second, the table keeps its old list.
    func refreshPeers(now: Instant) async {
        await withTimeout(Self.tickTimeout) {
            await send(.hintReceived, until: { $0.state.isConfirmed(since: now) })
        }
    }

    /// Queues a request and waits for the core's response.
    ///
    /// Returns nil if the task is cancelled or the loop ends first.
    func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshResponse? {
        let (responses, caller) = AsyncStream<RefreshResponse>.makeStream()
        guard post(.refresh(request, isForwarded: isForwarded, caller: caller)) else { return nil }
        return await responses.first { _ in true }
    }

    /// Ends the loop once it has handled the queued inputs.
    func close() {
        continuation.finish()
    }
}

extension LoopInbox: DirectoryApplier {
    func apply(_ update: DirectoryUpdate) async {
        let apps = update.directory.configuration.apps.compactMap(\.spec)
        guard let changed = update.changedApps else {
            let digest = update.file.configuration.inventoryDigest
            await send(.reloaded(apps, inventoryDigest: digest), with: update.directory)
            return
        }
        let affectsOnlyClients = changed.isEmpty
        await send(affectsOnlyClients ? .woke : .configured(apps, changed: changed), with: update.directory)
    }
}
