import KeeperCore

/// Something that goes wrong in a world.
enum Fault: CaseIterable {
    case freeze, freezeInCall, cutOff, loseReplies, stepDown, slowRedis, redisDown, restartRedis, reload
    case cutFromRedis, cutFromPeers
    case kill, killAndRelease, terminate
    case wipe, rollBack, deleteLease, deleteRecord, garbleRecord, failOver
    case revoke, foreignFetch, forgeDoubt, jumpRedisClock, refuseProbes, weChatBusy, weChatUnreachable

    /// After these a node has forgotten what it knew.
    static let restarts: [Fault] = [.kill, .killAndRelease, .terminate, .reload]
    /// After these Redis has.
    static let dataLoss: [Fault] = [.wipe, .rollBack, .deleteLease, .deleteRecord, .garbleRecord, .failOver]
    /// These are a reason to rotate.
    static let tokenLoss: [Fault] = [.revoke, .foreignFetch, .forgeDoubt, .jumpRedisClock, .refuseProbes]
}

extension World {
    /// Lets a fault happen; it ends by itself.
    func inject(_ fault: Fault, at node: SimulatedNode, credential id: CredentialID) {
        if Fault.dataLoss.contains(fault) && fault != .deleteLease || fault == .foreignFetch {
            expects.marksOnLostTokens = false
        }
        switch fault {
        case .freeze: node.frozenUntil = max(node.frozenUntil, now + between(0.2, pick([1, 5, 15])))
        case .freezeInCall: node.freezeAtNextAnnouncement = between(1, 12)
        case .cutOff: node.cutOffUntil = now + between(1, 12)
        case .cutFromRedis: node.cutFromRedisUntil = now + between(1, 20)
        case .cutFromPeers: node.cutFromPeersUntil = now + between(1, 20)
        case .loseReplies: node.deafUntil = now + between(1, 8)
        case .stepDown: node.deliver(.stepDown)
        case .slowRedis: redis.slowUntil = now + between(1, 8)
        case .redisDown: redis.downUntil = now + between(0.5, 9)

        case .reload:
            // A freeze can swap the two events, but a real node never applies an older file over a newer one.
            var apps = node.apps.filter { $0.id != id && $0.id.parent != id }
            node.after(0) { node.handle(.configured(apps.grouped)) }
            node.after(between(0.1, 2)) {
                node.after(0.01) {
                    apps = node.apps
                    node.handle(.configured(apps.grouped))
                }
            }
        case .kill, .killAndRelease:
            node.kill()
            if fault == .killAndRelease { after(0.05) { self.perform(.release(node.name)) } }
            after(between(0.1, 3), node.start)
        case .terminate: node.deliver(.leave)

        case .restartRedis, .rollBack:
            redis.restart(with: fault == .rollBack ? pick(redis.backups.suffix(8) + [redis.master]) : redis.master)
            redis.downUntil = now + between(0.05, 2)
        case .wipe: redis.wipe()
        case .deleteLease: redis.master.lease = MemoryStore.StoredLease()
        case .deleteRecord: redis.master.records[id] = nil
        case .garbleRecord: redis.master.records[id]?.credential = nil
        case .failOver:
            guard redis.oldMastersClients.isEmpty else { return }
            redis.oldMaster = redis.master
            redis.oldMastersClients = nodes.filter { chance($0.isLeader ? 0.8 : 0.3) }.map(\.name)
            redis.restart(with: redis.replica)
            redis.downUntil = now + between(0.1, 3)
            after(between(3, 20)) { self.redis.oldMastersClients = [] }

        case .revoke: weChat.revoke(CredentialID(id.app))
        case .foreignFetch: _ = weChat.fetch(CredentialID(id.app), .classic, at: now)
        case .forgeDoubt: redis.master.records[id]?.isInDoubt = true
        case .jumpRedisClock:
            redis.clockOffset += pick([-3600, -20, 20, 3600])
            expects.trueExpiry = false
        case .refuseProbes:
            weChat.refusesProbes = true
            after(between(1, 12)) { self.weChat.refusesProbes = false }
        case .weChatBusy:
            weChat.refusal = Refusal(errcode: -1, .backOff)
            after(between(1, 8)) { self.weChat.refusal = nil }
        case .weChatUnreachable:
            node.obstacle = .timeout
            after(between(1, 12)) { node.obstacle = nil }
        }
    }
}
