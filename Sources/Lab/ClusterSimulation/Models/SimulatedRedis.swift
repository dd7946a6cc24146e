import Basics
import KeeperCore

/// A `MemoryStore` that can be slow, down, rolled back, or have two masters.
struct SimulatedRedis {
    /// The kinds of command that write a record.
    enum Write {
        case begin, store, finish, put
    }

    var master = MemoryStore(server: 1)
    /// Earlier states of the master, oldest first.
    var backups: [MemoryStore] = []

    /// The data that the replica has received.
    var replica = MemoryStore(server: 1)
    /// The replication lag, or nil if Sentinel is not used.
    var replicaLag: Double?
    /// A former master that still serves `oldMasterClients`.
    var oldMaster = MemoryStore(server: 0)
    var oldMasterClients: [NodeName] = []

    var downUntil = 0.0
    /// Whether Redis is in a long outage.
    ///
    /// Other faults, such as a restart, do not end the outage.
    var isOffline = false
    var slowUntil = 0.0
    /// Until this time, Redis rejects `begin` and `put`, but still accepts ticks.
    var outOfMemoryUntil = 0.0
    /// Until this time, `begin` writes its record and then fails, as it does if `ZADD` is denied.
    var failsHalfwayUntil = 0.0
    /// How far the Redis clock is ahead of true time.
    var clockOffset = 1_800_000_000.0
    /// Whether `store` succeeds regardless of which node's call is open.
    var omitsRule5 = false

    /// Empties the server without changing its identity, as `FLUSHALL` does.
    mutating func wipe() {
        master = MemoryStore(server: master.server)
    }

    /// Starts a new server with this content.
    mutating func restart(with content: MemoryStore) {
        let server = master.server + 1
        master = content
        master.server = server
        replica = master
    }
}

extension World {
    /// Delivers a command to Redis and its reply to the node, unless either is lost.
    func send(_ command: StoreCommand, from node: SimulatedNode, _ request: PendingRequest<StoreReply>) {
        guard node.canReachRedis, !chance(lossRate / 4) else { return }
        if let write = command.write, node.lostWrites.contains(write) { return }

        var delay = redisLatency()
        // A command can run long after its sender has timed out.
        if chance(min(lossRate, 0.02)) {
            delay += between(0, 5)
        }
        after(delay) { self.receive(command, from: node, request) }
    }

    /// Returns the error with which Redis rejects a command, if any, after running the part that precedes the error.
    func reject(_ command: StoreCommand) -> StoreRejection? {
        if now < redis.outOfMemoryUntil, command.write == .begin || command.write == .put {
            return .redis(.outOfMemory)
        }
        if now < redis.failsHalfwayUntil, command.write == .begin {
            perform(command)
            return .redis(.noPermission)
        }
        return nil
    }

    /// Runs a command on the master.
    @discardableResult
    func perform(_ command: StoreCommand) -> StoreReply {
        expectNothingProvisional(in: command)
        let outcome = redis.master.perform(redis.omitsRule5 ? ignoringRule5(command) : command, at: redisTime)
        guard outcome.hasChanged else { return outcome.reply }

        replicate()
        for node in nodes where node.canReachRedis && !chance(lossRate) {
            node.deliver(.hintReceived, after: latency())
        }

        switch command {
        case .store(let store):
            resumeCheckOfMarks(after: store)
            expectNoSilentLoss(of: store.credentialID)
        case .finish(let finish):
            expectNoSilentLoss(of: finish.credentialID)
        case .tick, .release, .begin, .put:
            break
        }
        return outcome.reply
    }

    /// Checks that a classic record either holds WeChat's newest token or is marked as possibly outdated.
    func expectNoSilentLoss(of id: CredentialID) {
        guard expects.marksOnLostTokens, expects.marksSuspendedSince[id] == nil else { return }
        guard let record = redis.master.records[id] else { return }
        guard let stored = record.credential, stored.tokenType == .classic else { return }

        let isMarked = record.call != nil || record.isInDoubt
        expect(isMarked || stored.token == weChat.newest(id), "the record for \(id) hides a lost rotation")
    }

    /// Ends a suspension of `expectNoSilentLoss` if Redis has accepted a token that was issued after the fault.
    private func resumeCheckOfMarks(after store: StoreCommand.Store) {
        let id = store.credentialID
        guard let faultTime = expects.marksSuspendedSince[id] else { return }

        let token = store.credential.token
        let isStored = redis.master.records[id]?.credential?.token == token
        let issueTime = weChat.expiry(of: token) - weChat.lifetime
        if isStored, issueTime > faultTime {
            expects.marksSuspendedSince[id] = nil
        }
    }

    private func receive(_ command: StoreCommand, from node: SimulatedNode, _ request: PendingRequest<StoreReply>) {
        guard !redis.isOffline else { return }

        if redis.oldMasterClients.contains(node.name) {
            let time = redisTime
            var reply = redis.oldMaster.perform(command, at: time).reply
            // An old master has no replica left.
            reply.isReplicated = !command.needsReplica
            sendBack(reply, to: node, request)
            return
        }

        guard now >= redis.downUntil else { return }
        var reply = perform(command)
        if command.needsReplica, let lag = redis.replicaLag {
            // `WAIT` takes a second round trip.
            let isInTime = 2 * node.redisRoundTrip < node.schedule.commandTimeout.inSeconds
            after(lag) { [self] in
                reply.isReplicated = isInTime && redis.master.server == reply.server
                sendBack(reply, to: node, request)
            }
        } else {
            sendBack(reply, to: node, request)
        }
    }

    private func sendBack(_ reply: StoreReply, to node: SimulatedNode, _ request: PendingRequest<StoreReply>) {
        guard node.canReachRedis, now >= node.dropsRepliesUntil, !chance(lossRate) else { return }
        request.complete(with: reply, after: redisLatency() + node.redisRoundTrip)
    }

    private func replicate() {
        let copy = redis.master
        redis.backups.append(copy)
        guard let lag = redis.replicaLag else { return }

        after(lag) { [self] in
            let isStillMaster = redis.master.server == copy.server
            if isStillMaster {
                redis.replica = copy
            }
        }
    }

    /// Rewrites a `store` to match whichever call is open.
    private func ignoringRule5(_ command: StoreCommand) -> StoreCommand {
        guard case .store(var store) = command else { return command }
        store.callID = redis.master.records[store.credentialID]?.call?.id ?? 0
        return .store(store)
    }

    private func expectNothingProvisional(in command: StoreCommand) {
        switch command {
        case .store(let store):
            expect(!store.credential.isProvisional, "a provisional \(store.credentialID) was written to Redis")
        case .put(let put):
            expect(put.credential?.isProvisional != true, "a provisional \(put.credentialID) was written to Redis")
        case .tick, .release, .begin, .finish:
            break
        }
    }

    private var redisTime: Instant { .seconds(now + redis.clockOffset) }

    private func redisLatency() -> Double {
        let network = latency()
        guard now < redis.slowUntil else { return network }
        let maxDelay = pick([0, 0.2, 0.6, 2, 4])
        return network + between(0, maxDelay)
    }
}

extension StoreCommand {
    /// With Sentinel, an announcement counts only once a replica has it.
    fileprivate var needsReplica: Bool { write == .begin }

    fileprivate var write: SimulatedRedis.Write? {
        switch self {
        case .tick, .release: nil
        case .begin: .begin
        case .store: .store
        case .finish: .finish
        case .put: .put
        }
    }
}
