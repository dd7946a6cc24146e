/// Finds this node's faults, and decides whether it should leave its traffic to other nodes.
///
/// A failed or slow request only triggers checks, and the checks decide. So neither a caller nor one broken API can
/// take a node out of service.
struct FaultDetector {
    var redis = HealthCheck(.redis, duration: .seconds(3))
    var disk = HealthCheck(.disk)
    var address = AddressChecks()
    private var weChat = HealthCheck(.wechat, count: 3)

    /// Why a check of WeChat last failed.
    private(set) var weChatFailure: FetchFailure?
    private var suspectsWeChat = false
    private var isCheckingWeChat = false
    private var nextWeChatCheck = Instant.origin

    var faults: [NodeFault] { NodeFault.allCases.filter(has) }

    // MARK: The rule

    /// Whether this node should fail its readiness check, because two peers are better.
    ///
    /// A peer is better if it is ready and its faults are a strict subset of ours. It takes two, so that the rule never
    /// leaves a single point of failure.
    func defersToPeers(in view: ClusterView) -> Bool {
        let ours = faults
        let betterCount = view.peers.count { peer in
            let hasNoOtherFault = peer.status.faults.allSatisfy(ours.contains)
            let lacksOneOfOurs = ours.contains { isKnownToLack($0, peer.status) }
            return peer.status.isReady && hasNoOtherFault && lacksOneOfOurs
        }
        return betterCount >= 2
    }

    /// Whether a fault keeps this node from fetching tokens, and the peer could fetch more of them.
    func shouldHandOver(to peer: NodeStatus) -> Bool {
        guard peer.hasStore, !peer.faults.contains(.wechat) else { return false }
        return [NodeFault.wechat, .address].contains { has($0) && isKnownToLack($0, peer) }
    }

    private func has(_ fault: NodeFault) -> Bool {
        switch fault {
        case .redis: redis.hasFault
        case .wechat: weChat.hasFault
        case .address: !address.faultyApps.isEmpty
        case .disk: disk.hasFault
        }
    }

    private func isKnownToLack(_ fault: NodeFault, _ peer: NodeStatus) -> Bool {
        switch fault {
        case .redis: redis.isPassed(by: peer)
        case .wechat: weChat.isPassed(by: peer)
        case .address: !peer.faults.contains(.address) && address.faultyApps.contains(where: peer.acceptedApps.contains)
        case .disk: disk.isPassed(by: peer)
        }
    }

    // MARK: Checking

    /// Schedules a check, because a request to WeChat has failed or is slow.
    mutating func suspectWeChat() {
        suspectsWeChat = true
    }

    mutating func weChatCheckEnded(with failure: FetchFailure?, at now: Instant) {
        isCheckingWeChat = false
        guard failure?.contact != .untried else { return }
        weChat.record(isSuccess: failure == nil, at: now)
        weChatFailure = failure ?? weChatFailure
    }

    /// Compares our checks with the peers', and starts those that are due.
    ///
    /// See `AddressChecks.advance` for `token`.
    mutating func advance(_ context: inout NodeContext, token: (AppID) -> Credential?) {
        let now = context.now
        redis.compare(with: context.view.members, at: now)
        weChat.compare(with: context.view.members, at: now)
        disk.compare(with: context.view.members, at: now)
        address.advance(&context, token: token)

        guard suspectsWeChat || weChat.isWanted(in: context.view) else { return }
        guard !isCheckingWeChat, now >= nextWeChatCheck else { return }
        suspectsWeChat = false
        isCheckingWeChat = true
        nextWeChatCheck = now + Schedule.healthCheckPeriod
        context.actions.append(.checkWeChat)
    }

    /// Copies the faults and the latest results into this node's status.
    func fillIn(_ me: inout NodeStatus, at now: Instant) {
        let checks = [redis, weChat, disk]
        me.faults = faults
        me.passingChecks = checks.filter { $0.isPassing(at: now) }.map(\.fault)
        me.failingChecks = checks.filter(\.isFailing).map(\.fault)
        me.acceptedApps = address.acceptedApps
        me.rejectedApps = address.rejectedApps
    }
}
