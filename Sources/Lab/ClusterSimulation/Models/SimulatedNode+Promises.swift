import KeeperCore

// Invariant checks that compare what a node serves with WeChat's actual state.
extension SimulatedNode {
    /// Whether the request reports a token that WeChat rejects.
    func namesDeadToken(_ request: RefreshRequest) -> Bool {
        guard case .report(let fingerprint) = request.reason else { return false }
        return !world.weChat.accepts(Token(fingerprint.rawValue), at: world.now)
    }

    /// Checks that a response is correct and on time.
    ///
    /// `sentAt` is in true time. The deadline is extended if the process is frozen.
    func check(_ response: RefreshResponse, to request: RefreshRequest, isTrueReport: Bool, sentAt: Double) {
        let deadline = sentAt + seconds(until: now + Schedule.maxRefreshWait)
        world.expect(world.now < max(deadline, frozenUntil) + 0.1, "\(name) kept a caller waiting too long")

        guard case .token(let grant) = response, request.reason == .report(grant.credential.fingerprint) else { return }
        if grant.isStillValid {
            world.expect(!isTrueReport, "\(name) called a token valid that was dead before the report")
        } else {
            let isChecked = world.weChat.hasReturnedAgain(grant.credential.token, since: sentAt)
            world.expect(isChecked, "\(name) returned a reported token without checking it")
        }
    }

    /// Checks a state that is about to be published in place of `old`.
    func check(_ new: CredentialState, after old: CredentialState) {
        guard new.spec == old.spec else { return }

        let hasVersions = new.credential?.isProvisional != true && old.credential?.isProvisional != true
        let hasChanged: Bool
        if hasVersions {
            let newVersion = Record.version(holding: new.credential)
            let oldVersion = Record.version(holding: old.credential)
            world.expect(newVersion >= oldVersion, "\(name) went back to an older \(new.id)")
            hasChanged = newVersion > oldVersion
        } else {
            checkIssueOrder(new, after: old)
            hasChanged = new.credential != old.credential
        }

        if world.expects.noRotation, old.credential != nil {
            world.expect(isUsable(new), "\(name) stopped serving a working \(new.id)")
        }
        if world.expects.trueExpiry, hasChanged {
            checkExpiry(of: new)
        }
    }

    /// Checks that the gateway can identify a caller's app from the token that this node served.
    func checkOwner(of state: CredentialState) {
        guard !state.id.isTicket, let credential = state.credential, now < credential.expiresAt else { return }
        let owner = snapshot.owner(of: credential.fingerprint, overlap: schedule.overlap, at: now)
        world.expect(owner == state.id.app, "\(name) does not recognize its token for \(state.id)")
    }

    /// Compares two credentials by WeChat's issue order, since provisional credentials have no version.
    private func checkIssueOrder(_ new: CredentialState, after old: CredentialState) {
        guard let previous = old.credential, let next = new.credential, now < previous.expiresAt else { return }
        // Versions come from Redis's clock, so after it is set back an old record can outrank the leader's result.
        let mayBeMisordered = !next.isProvisional && !world.expects.trueExpiry
        let isOlder = world.weChat.hasIssued(next.token, before: previous.token)
        world.expect(mayBeMisordered || !isOlder, "\(name) went back to an older \(new.id) without a version")
    }

    private func checkExpiry(of state: CredentialState) {
        guard let credential = state.credential else { return }
        // Allow for clock drift, and for a ticket of unknown age being trusted for a twelfth of its nominal lifetime.
        let slack = 0.5 + world.weChat.lifetime * (state.id.isTicket ? 0.1 : 0.01)
        let advertisedExpiry = world.now + seconds(until: credential.expiresAt)
        let trueExpiry = world.weChat.expiry(of: credential.token)
        world.expect(advertisedExpiry <= trueExpiry + slack, "\(name) overstates the lifetime of \(state.id)")
    }

    private func isUsable(_ state: CredentialState) -> Bool {
        guard let reading = state.reading(staleAt: .never, at: now) else { return false }
        return world.weChat.accepts(reading.credential.token, at: world.now)
    }
}
