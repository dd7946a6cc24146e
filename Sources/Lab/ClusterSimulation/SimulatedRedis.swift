import KeeperCore

/// A `MemoryStore` that can be slow, down, rolled back, or have two masters.
struct SimulatedRedis {
    var master = MemoryStore(server: 1)
    /// With Sentinel: what the replica has received, and how long that takes.
    var replica = MemoryStore(server: 1)
    var replicaLag: Double?
    /// A master that was replaced and still answers these nodes.
    var oldMaster = MemoryStore(server: 0)
    var oldMastersClients: [NodeName] = []
    /// Earlier states, oldest first.
    var backups: [MemoryStore] = []
    var downUntil = 0.0
    /// A long outage, which no other fault cuts short.
    var isAway = false
    var slowUntil = 0.0
    var clockOffset = 1_800_000_000.0
    var omitsRule5 = false

    mutating func wipe() { master = MemoryStore(server: master.server) }

    /// Starts another server with this content.
    mutating func restart(with content: MemoryStore) {
        let server = master.server + 1
        master = content
        master.server = server
        replica = master
    }
}

extension World {
    func send(_ command: StoreCommand, from node: SimulatedNode, _ exchange: SimulatedNode.Exchange<StoreReply>) {
        guard node.reachesRedis, !chance(loss / 4) else { return }
        // A command can run long after its sender gave up on it.
        after(redisLatency() + (chance(min(loss, 0.02)) ? between(0, 5) : 0)) { [self] in
            func answer(_ reply: StoreReply, isReplicated: Bool = true) {
                guard node.reachesRedis, now >= node.deafUntil, !chance(loss) else { return }
                var reply = reply
                if case .begin = command { reply.isReplicated = isReplicated }
                exchange.answer(reply, after: redisLatency())
            }
            guard !redis.isAway else { return }
            if redis.oldMastersClients.contains(node.name) {
                let time = redisTime
                return answer(redis.oldMaster.perform(command, at: time).reply, isReplicated: false)
            }
            guard now >= redis.downUntil else { return }
            let reply = perform(command)
            guard case .begin = command, let lag = redis.replicaLag else { return answer(reply) }
            after(lag) { answer(reply, isReplicated: self.redis.master.server == reply.server) }
        }
    }

    /// Runs a command on the master.
    @discardableResult
    func perform(_ command: StoreCommand) -> StoreReply {
        var command = command
        switch command {
        case .store(let store):
            expect(!store.credential.isProvisional, "a provisional \(store.credentialID) was written to Redis")
        case .put(let put):
            expect(put.credential?.isProvisional != true, "a provisional \(put.credentialID) was written to Redis")
        default: break
        }
        if redis.omitsRule5, case .store(var store) = command {
            store.callID = redis.master.records[store.credentialID]?.call?.id ?? 0
            command = .store(store)
        }
        let outcome = redis.master.perform(command, at: redisTime)
        let reply = outcome.reply
        guard outcome.hasChanged else { return reply }
        let copy = redis.master
        redis.backups.append(copy)
        if let lag = redis.replicaLag {
            after(lag) { [self] in if redis.master.server == copy.server { redis.replica = copy } }
        }
        for node in nodes where node.reachesRedis && !chance(loss) { node.deliver(.hinted, after: latency()) }
        if case .store(let store) = command { expectNoSilentLoss(of: store.credentialID) }
        if case .finish(let finish) = command { expectNoSilentLoss(of: finish.credentialID) }
        return reply
    }

    /// A classic record holds WeChat's newest token, or says that it may not.
    func expectNoSilentLoss(of app: CredentialID) {
        guard expects.marksOnLostTokens, let record = redis.master.records[app], let stored = record.credential else {
            return
        }
        let isMarked = record.call != nil || record.isInDoubt
        expect(
            isMarked || stored.tokenType != .classic || stored.token == weChat.newest(app),
            "the record of \(app) hides a lost rotation"
        )
    }

    private var redisTime: Instant { .seconds(now + redis.clockOffset) }

    private func redisLatency() -> Double {
        latency() + (now < redis.slowUntil ? between(0, pick([0, 0.2, 0.6, 2, 4])) : 0)
    }
}
