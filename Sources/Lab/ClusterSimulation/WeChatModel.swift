import Basics
import KeeperCore

/// WeChat at its strictest: only the newest token and, for `overlap`, the one before it work.
struct WeChatModel {
    let life: Double
    let overlap: Double
    /// What it answers to requests for a credential instead of issuing one.
    var refusal: Refusal?
    var refusesProbes = false
    /// Whether it carries out requests for a credential without answering.
    var isMute = false
    /// The rotating calls that have left a node and not been carried out yet.
    var callsUnderWay: [CredentialID: NodeName] = [:]
    private(set) var rotations = 0

    /// A token is its index here, in decimal.
    private var tokens: [(expiry: Double, worksUntil: Double)] = []
    private var lines: [CredentialID: (newest: Int, previous: Int?)] = [:]

    init(life: Double, overlap: Double) { (self.life, self.overlap) = (life, overlap) }

    func newest(_ app: CredentialID) -> Token? { lines[app].map { Token(String($0.newest)) } }
    func expiry(of token: Token) -> Double { Int(token.secret).map { tokens[$0].expiry } ?? 0 }
    func accepts(_ token: Token, at now: Double) -> Bool { now < Int(token.secret).map { tokens[$0].worksUntil } ?? 0 }

    func hasIssued(_ token: Token, before other: Token) -> Bool {
        guard let index = Int(token.secret), let otherIndex = Int(other.secret) else { return false }
        return index < otherIndex
    }

    mutating func revoke(_ app: CredentialID) { if let newest = lines[app]?.newest { tokens[newest].worksUntil = 0 } }

    func probe(_ token: Token, at now: Double) -> ProbeOutcome {
        if refusesProbes { return .refused(Refusal(errcode: 45009, .slowly)) }
        return accepts(token, at: now) ? .alive : .dead(errcode: 40001)
    }

    mutating func fetch(_ app: CredentialID, _ kind: CallKind, at now: Double) -> CallOutcome {
        if let refusal { return .refused(refusal) }
        if case .ticket(_, let token) = kind, !accepts(token, at: now) {
            return .refused(Refusal(errcode: 40001, .backOff))
        }
        let line = lines[app]
        let renewalWindow = kind == .stable ? overlap : 0
        if let line, !kind.rotates, tokens[line.newest].worksUntil - now > renewalWindow {
            let claimed = app.isTicket ? life : tokens[line.newest].expiry - now
            return .issued(token: Token(String(line.newest)), life: .seconds(claimed))
        }
        if kind.rotates { rotations += 1 }
        if let previous = line?.previous { tokens[previous].worksUntil = 0 }
        if let newest = line?.newest { tokens[newest].worksUntil = min(tokens[newest].worksUntil, now + overlap) }
        lines[app] = (tokens.count, line?.newest)
        tokens.append((now + life, now + life))
        return .issued(token: Token(String(tokens.count - 1)), life: .seconds(life))
    }
}

extension World {
    /// Carries a request that has left a node to WeChat, and checks the promise that everything is about.
    func call(
        _ app: CredentialID,
        _ kind: CallKind,
        from node: SimulatedNode,
        _ exchange: SimulatedNode.Exchange<CallOutcome>
    ) {
        if kind.rotates {
            let other = weChat.callsUnderWay.updateValue(node.name, forKey: app)
            expect(other == nil, "calls of \(node.name) and \(other ?? node.name) for \(app) overlap")
            expect(!expects.noRotation, "\(node.name) rotates \(app) needlessly")
            onRotatingCall?()
        }
        let latest = exchange.deadline - now + Schedule.lateness.inSeconds
        after(between(0.01, chance(lateCalls) ? latest : 0.2)) { [self] in
            let outcome = weChat.fetch(app, kind, at: now)
            if kind.rotates {
                weChat.callsUnderWay[app] = nil
                expectNoSilentLoss(of: app)
            }
            if !weChat.isMute, !chance(min(3 * loss, 0.1)) { exchange.answer(outcome, after: between(0.01, 0.1)) }
        }
    }
}

extension Refusal {
    init(errcode: Int, _ reaction: Reaction) {
        self.init(failure: FetchFailure(refusedWith: WeChatError(.other, errcode: errcode)), reaction: reaction)
    }
}
