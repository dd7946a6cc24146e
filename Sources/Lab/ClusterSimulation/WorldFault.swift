import KeeperCore

/// A fault that can be injected into a world.
///
/// Reordering the cases invalidates recorded seeds.
enum WorldFault: CaseIterable {
    // Something is slow or unreachable, but no data is lost.
    case freeze, freezeInCall, cutOff, loseReplies, stepDown, slowRedis, redisDown, restartRedis, reload
    case redisUnreachable, peersUnreachable, partition, oneWayCut, diskFull
    // A process exits.
    case kill, killAndRelease, terminate
    // Redis loses data.
    case wipe, rollBack, deleteLease, deleteRecord, corruptRecord, failOver
    // WeChat or a third party interferes.
    case revoke, externalFetch, forgeDoubt, jumpRedisClock, rejectProbes, weChatBusy, weChatUnreachable

    /// Faults that make a node lose its state.
    static let restarts: [WorldFault] = [.kill, .killAndRelease, .terminate, .reload]
    /// Faults that make Redis lose data.
    static let dataLoss: [WorldFault] = [.wipe, .rollBack, .deleteLease, .deleteRecord, .corruptRecord, .failOver]
    /// Faults that justify a rotation.
    static let tokenLoss: [WorldFault] = [.revoke, .externalFetch, .forgeDoubt, .jumpRedisClock, .rejectProbes]
}

extension World {
    /// Injects a self-healing fault, using the given node or credential if the fault needs one.
    func inject(_ fault: WorldFault, at node: SimulatedNode, credential id: CredentialID) {
        for affected in recordsOutdated(by: fault, credential: id) {
            expects.marksSuspendedSince[affected] = now
        }

        switch fault {
        case .freeze:
            let maxLength: Double = pick([1, 5, 15])
            node.frozenUntil = max(node.frozenUntil, now + between(0.2, maxLength))
        case .freezeInCall: node.freezeAtNextAnnouncement = between(1, 12)
        case .cutOff: node.isolatedUntil = now + between(1, 12)
        case .redisUnreachable: node.redisUnreachableUntil = now + between(1, 20)
        case .peersUnreachable: node.peersUnreachableUntil = now + between(1, 20)
        case .partition: partition(node, until: now + between(1, 20))
        case .oneWayCut: node.blockedUntil[pick(nodes).name] = now + between(1, 20)
        case .diskFull: node.diskFullUntil = now + between(1, 20)
        case .loseReplies: node.dropsRepliesUntil = now + between(1, 8)
        case .stepDown: node.deliver(.stepDown)
        case .reload: removeAndRestore(id, on: node)

        case .kill: killAndRestart(node, releasesLease: false)
        case .killAndRelease: killAndRestart(node, releasesLease: true)
        case .terminate: node.deliver(.leave)

        case .slowRedis: redis.slowUntil = now + between(1, 8)
        case .redisDown: redis.downUntil = now + between(0.5, 9)
        case .restartRedis: restartRedis(with: redis.master)
        case .rollBack: restartRedis(with: pick(redis.backups.suffix(8) + [redis.master]))
        case .failOver: failOver()
        case .wipe: redis.wipe()
        case .deleteLease: redis.master.lease = MemoryStore.StoredLease()
        case .deleteRecord: redis.master.records[id] = nil
        case .corruptRecord: redis.master.records[id]?.credential = nil
        case .forgeDoubt: redis.master.records[id]?.isInDoubt = true
        case .jumpRedisClock:
            redis.clockOffset += pick([-3600, -20, 20, 3600])
            expects.trueExpiry = false

        case .revoke: weChat.revoke(CredentialID(id.app), returningItUntil: now + pick([0, 0, 12]))
        case .externalFetch: _ = weChat.fetch(CredentialID(id.app), .classic, at: now)
        case .rejectProbes:
            weChat.rejectsProbes = true
            after(between(1, 12)) { self.weChat.rejectsProbes = false }
        case .weChatBusy:
            weChat.rejection = Rejection(errcode: -1, .backOff)
            after(between(1, 8)) { self.weChat.rejection = nil }
        case .weChatUnreachable:
            node.weChatFailure = .timeout
            after(between(1, 12)) { node.weChatFailure = nil }
        }
    }

    /// Splits the network, with Redis and `node` on one side and all other nodes on the other.
    func partition(_ node: SimulatedNode, until end: Double) {
        for other in nodes where other !== node {
            other.redisUnreachableUntil = end
            other.blockedUntil[node.name] = end
            node.blockedUntil[other.name] = end
        }
    }

    /// The records that a fault can leave outdated without marking them as such.
    private func recordsOutdated(by fault: WorldFault, credential id: CredentialID) -> [CredentialID] {
        switch fault {
        case .wipe, .rollBack, .failOver: nodes.flatMap(\.credentials).map(\.id)
        case .deleteRecord, .corruptRecord: [id]
        case .externalFetch: [CredentialID(id.app)]
        default: []
        }
    }

    /// Removes a credential from a node's configuration, then restores it shortly afterwards.
    private func removeAndRestore(_ id: CredentialID, on node: SimulatedNode) {
        // A freeze can reorder the two reloads. Both read this variable, as a real node would read its file, so that an
        // older file is never applied over a newer one.
        var file = node.credentials.filter { $0.id != id && $0.id.parent != id }
        node.after(0) { node.handle(.configured(file.apps)) }
        node.after(between(0.1, 2)) {
            node.after(0.01) {
                file = node.credentials
                node.handle(.configured(file.apps))
            }
        }
    }

    /// Kills and restarts a node.
    ///
    /// If `releasesLease` is true, simulates running `wxkeeper release` in between.
    private func killAndRestart(_ node: SimulatedNode, releasesLease: Bool) {
        node.kill()
        if releasesLease {
            after(0.05) { self.perform(.release(node.name)) }
        }
        after(between(0.1, 3), node.start)
    }

    private func restartRedis(with content: MemoryStore) {
        redis.restart(with: content)
        redis.downUntil = now + between(0.05, 2)
    }

    /// Promotes the replica.
    ///
    /// Some nodes, usually including the leader, keep talking to the old master for a while.
    private func failOver() {
        guard redis.oldMasterClients.isEmpty else { return }
        redis.oldMaster = redis.master
        redis.oldMasterClients = nodes.filter { chance($0.isLeader ? 0.8 : 0.3) }.map(\.name)
        redis.restart(with: redis.replica)
        redis.downUntil = now + between(0.1, 3)
        after(between(3, 20)) { self.redis.oldMasterClients = [] }
    }
}
