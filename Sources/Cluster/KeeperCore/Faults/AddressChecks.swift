/// Finds out whether WeChat rejects this node's IP address but not the other nodes'.
///
/// Each app has its own allow-list. After a rejection, the node checks that app's token and publishes the result, which
/// makes its peers check it too. If most of them pass and the node still fails a little later, it has a fault. These
/// checks use the app's quota, so they are much rarer than those of a `HealthCheck`.
struct AddressChecks {
    private enum Finding {
        /// A check is due, and makes this `accepted` or `rejected`.
        case unknown
        /// Becomes `unknown` after a new rejection of a call here, or of a check at a peer.
        case accepted
        /// Becomes `unconfirmed` once most peers pass.
        case rejected
        /// The allow-list may have been fixed since our check, so it takes another rejection to make this `fault`.
        case unconfirmed
        /// Lasts until a check passes, or until the peers are rejected too.
        case fault

        var isRejection: Bool { self != .unknown && self != .accepted }
    }

    private struct Entry {
        let app: AppID
        var finding = Finding.unknown
        var dueAt = Instant.origin
        var startedAt: Instant?
        var rejectedPeerCount = 0

        mutating func repeatSoon() {
            guard let startedAt, !finding.isRejection else { return }
            finding = .unknown
            dueAt = startedAt + Schedule.minAddressCheckPause
        }
    }

    /// Limits the size of the heartbeat.
    ///
    /// The apps that peers ask about get as much room again.
    private static let maxApps = 6

    /// Our IP address, according to the latest rejection that named it.
    private(set) var rejectedAddress: Excerpt?

    private var entries: [Entry] = []
    private var isChecking = false
    private var notBefore = Instant.origin

    /// The apps that give this node the `address` fault.
    var faultyApps: [AppID] { entries.filter { $0.finding == .fault }.map(\.app) }
    var rejectedApps: [AppID] { entries.filter(\.finding.isRejection).map(\.app) }
    var acceptedApps: [AppID] { entries.filter { $0.finding == .accepted }.map(\.app) }

    /// Schedules a check, because WeChat has rejected our address in a call or a fetch.
    mutating func suspect(_ app: AppID) {
        if let index = entries.firstIndex(where: { $0.app == app }) {
            entries[index].repeatSoon()
        } else if entries.count < Self.maxApps {
            entries.append(Entry(app: app))
        }
    }

    mutating func checkEnded(_ app: AppID, _ outcome: ProbeOutcome, at now: Instant) {
        isChecking = false
        guard let index = entries.firstIndex(where: { $0.app == app }) else { return }
        let previous = entries[index].finding
        entries[index].dueAt = now + Schedule.addressCheckPeriod

        switch outcome {
        case .alive:
            entries[index].finding = .accepted
        case .inconclusive(let failure) where failure.contact == .addressRejected:
            entries[index].finding = previous == .unconfirmed || previous == .fault ? .fault : .rejected
            rejectedAddress = failure.weChatError?.address ?? rejectedAddress
        case .inconclusive:
            entries[index].dueAt = now + Schedule.minAddressCheckPause
        case .dead where previous == .unconfirmed:
            // The token is about to be replaced.
            entries[index].dueAt = now + Schedule.minAddressCheckPause
        case .dead, .rejected:
            // A peer's address was rejected in the same request, so any other error shows a difference. Only a success
            // ends our own rejection, though.
            entries[index].finding = previous.isRejection ? previous : .accepted
        }
    }

    /// Compares our results with the peers', and starts a check if one is due.
    ///
    /// `token` returns nil for an app that cannot be checked or does not count.
    mutating func advance(_ context: inout NodeContext, token: (AppID) -> Credential?) {
        let now = context.now
        let peers = context.view.peers
        for app in peers.flatMap(\.status.rejectedApps) where !entries.contains(where: { $0.app == app }) {
            entries.append(Entry(app: app))
        }
        guard !entries.isEmpty else { return }

        entries = entries.prefix(2 * Self.maxApps).map { Self.comparing($0, with: peers, at: now) }
        entries.removeAll { entry in
            let isSettled = entry.finding == .accepted && entry.rejectedPeerCount == 0 && now >= entry.dueAt
            return isSettled || token(entry.app) == nil
        }

        guard !isChecking, now >= notBefore, let index = entries.firstIndex(where: { $0.dueAt <= now }) else { return }
        guard let credential = token(entries[index].app) else { return }
        isChecking = true
        notBefore = now + Schedule.healthCheckPeriod
        entries[index].startedAt = now
        let probe = Action.Probe(of: CredentialID(entries[index].app), credential, deadline: context.callDeadline)
        context.actions.append(.checkAddress(probe))
    }

    private static func comparing(_ old: Entry, with peers: [ClusterMember], at now: Instant) -> Entry {
        var entry = old
        entry.rejectedPeerCount = peers.count { $0.status.rejectedApps.contains(old.app) }
        if entry.rejectedPeerCount > old.rejectedPeerCount {
            entry.repeatSoon()
        }

        let acceptedPeerCount = peers.count { $0.status.acceptedApps.contains(old.app) }
        let checkingPeerCount = peers.count { !$0.status.faults.contains(.wechat) }
        let areMostAccepted = acceptedPeerCount > checkingPeerCount / 2
        let isShared = acceptedPeerCount == 0 && entry.rejectedPeerCount > 0
        switch entry.finding {
        case .rejected where areMostAccepted:
            entry.finding = .unconfirmed
            entry.dueAt = now + Schedule.evidencePeriod
        case .unconfirmed where !areMostAccepted:
            entry.finding = .rejected
        case .fault where isShared:
            entry.finding = .rejected
        default:
            break
        }
        return entry
    }
}
