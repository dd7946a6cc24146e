import Basics

extension CredentialKeeper {
    // MARK: Writing

    /// The last failure as the record should have it: with the verdict, so that no node vouches for a dead token.
    var sharedFailure: FetchFailure? {
        var shared = retry.lastFailure
        shared?.isTokenDead = liveness.isDead
        return shared
    }

    /// Writes all that we know to the record.
    mutating func put(isResult: Bool = false, _ context: inout NodeContext) {
        let needsMark = liveness.isInDoubt || needsRotation
        let put = StoreCommand.Put(
            id,
            credential: current?.shifted(by: context.storeOffset),
            lastFailure: sharedFailure,
            expectedVersion: replication.storedVersion,
            placeholder: .placeholder(context.newCallID(), window: context.situation.maxCallWindow),
            isInDoubt: needsMark && replication.isKnownToBeUnmarked
        )
        write(.put(put), isResult: isResult, &context)
    }

    /// Closes our open call with a `store` or a `finish`, which is repeated until the store replies.
    mutating func close(with command: StoreCommand, _ context: inout NodeContext) {
        replication.beginClosing(with: command)
        write(command, isResult: true, &context)
    }

    mutating func write(_ command: StoreCommand, isResult: Bool = false, _ context: inout NodeContext) {
        activity = .writing(sentAt: context.now, isResult: isResult)
        context.send(command)
    }

    /// Takes in the reply to a write; nil if there was none.
    mutating func replied(to command: StoreCommand, _ reply: StoreReply?, _ context: inout NodeContext) {
        let finished = activity
        activity = .idle
        replication.writeEnded(at: context.now)

        switch finished {
        case .announcing(let fetch):
            if let reply {
                observe(RecordReading(afterWrite: reply, sentAt: fetch.startedAt), context)
            }
            announcementEnded(fetch, reply, &context)
        case .writing(let sentAt, _):
            if let reply {
                wrote(command, RecordReading(afterWrite: reply, sentAt: sentAt), &context)
            }
        case .idle, .calling, .probing, .asking:
            break
        }
    }

    private mutating func wrote(_ command: StoreCommand, _ reading: RecordReading, _ context: inout NodeContext) {
        replication.storeReplied(to: command)
        if case .store(let store) = command {
            if reading.record?.credential?.token == store.credential.token {
                liveness.forgetUnstoredCall()
            } else {
                context.note(.storedLate(id))
            }
        }

        let wasBehind = replication.behindSince != nil
        observe(reading, context)
        if case .put = command, wasBehind, replication.holds(current) {
            context.note(.restored(id))
        }
    }

    // MARK: Reading

    /// Takes in the record as a tick read it, unless a write of ours may have overtaken that tick.
    /// - Returns: whether anything changed.
    mutating func read(_ reading: RecordReading, _ context: NodeContext) -> Bool {
        guard !activity.awaitsStore, reading.sentAt >= replication.lastWriteEnd else { return false }
        return observe(reading, context)
    }

    /// Compares the record with what we know, and takes from it whatever is newer.
    ///
    /// The record is evidence, not the truth: it may be missing, come from an old backup, or have been written by a
    /// stranger. So we take its credential only if that outranks ours, and otherwise note that the store is behind,
    /// which makes `plan` write ours back. We always believe a mark, because a false one costs only a rationed repair.
    /// But we believe the absence of marks, and the last failure, only of a record that holds our very credential.
    /// - Returns: whether anything changed. Most readings change nothing, and then nothing is published.
    @discardableResult
    private mutating func observe(_ reading: RecordReading, _ context: NodeContext) -> Bool {
        let before = self
        replication.observe(reading.record, at: context.now)
        let isFirstReading = before.replication.stored == nil
        let hasRecordChanged = replication.stored != before.replication.stored

        let adopts = shouldAdoptCredential(of: reading, context)
        if isProvisional {
            replication.noteVersion(of: reading.record?.credential)
            guard adopts else {
                // A changed record may be the leader's new result, which we cannot compare. The leader can tell us.
                if hasRecordChanged {
                    inquiry.askLeaderSoon()
                }
                return hasRecordChanged
            }
        }

        if adopts, let theirs = reading.localCredential {
            adopt(theirs, context)
        } else if needsStoredTimesCorrected(reading, context) {
            raiseVersion()
        }

        replication.noteWhetherBehind(current, at: context.now)
        observeMarks(of: reading)
        observeLastFailure(in: reading.record, isFirstReading: isFirstReading, context.situation)

        // This must cover all that the steps above can change, or the change is neither published nor planned for.
        return adopts
            || hasRecordChanged
            || replication.behindSince != before.replication.behindSince
            || liveness != before.liveness
            || retry.lastFailure != before.retry.lastFailure
    }

    private func shouldAdoptCredential(of reading: RecordReading, _ context: NodeContext) -> Bool {
        guard let stored = reading.record?.credential, let theirs = reading.localCredential else { return false }
        guard let ours = current else { return true }
        if ours.isProvisional { return canReplace(provisional: ours, with: theirs, context) }
        guard theirs.version == ours.version else { return theirs.outranks(ours) }

        // After the store's clock was set back, two nodes can give out the same version. Then the store decides.
        let isTie = theirs.token != ours.token
        // We may have read this version while that clock was far ahead, and taken it for expired.
        let isAliveInStore = stored.expiresAt > reading.storeTime + Schedule.clockTolerance
        let wasMisread = ours.expiresAt <= context.now && isAliveInStore
        return isTie || wasMisread
    }

    /// Whether a record may replace a provisional credential, although it may date from before the outage.
    private func canReplace(provisional ours: Credential, with theirs: Credential, _ context: NodeContext) -> Bool {
        let isOursOfUse = ours.matches(spec) && context.now < ours.expiresAt
        guard isOursOfUse else { return context.now < theirs.expiresAt }

        // The leader fetches again. For the others, the very same value needs no comparing.
        let livesAsLong = theirs.expiresAt + Schedule.expiryTolerance >= ours.expiresAt
        return !context.situation.isLeader && theirs.token == ours.token && livesAsLong
    }

    /// After a jump of the store's clock, the times in the record would mislead a node that starts later.
    private func needsStoredTimesCorrected(_ reading: RecordReading, _ context: NodeContext) -> Bool {
        guard context.situation.isLeader, !activity.isBusy else { return false }
        guard let record = reading.record, !record.isMarked else { return false }
        guard let stored = record.credential, let ours = current, stored.version == ours.version else { return false }

        let error = stored.expiresAt - (ours.expiresAt + context.storeOffset)
        return error.isAbove(Schedule.clockTolerance)
    }

    private mutating func observeMarks(of reading: RecordReading) {
        guard let record = reading.record else { return }
        if record.isMarked {
            liveness.doubt(since: reading.sentAt)
        } else if replication.holds(current) {
            liveness.clearDoubtUnlessOurs()
        }
    }

    /// Takes over what the leader has found out.
    ///
    /// A leader knows better itself, except just after it has started.
    private mutating func observeLastFailure(in record: Record?, isFirstReading: Bool, _ situation: Situation) {
        let isAboutOurCredential = replication.holds(current)
        let followsRecord = isFirstReading || !situation.isLeader
        if let record, followsRecord, isAboutOurCredential, !isOfAnotherAccount {
            retry.takeOverLeadersFailure(record.lastFailure)
        }
        if retry.isFailing {
            isAwaited = false
        }

        // An isolated node checks the token itself, and keeps its own verdict.
        let makesOwnChecks = situation.isLeader || situation.isIsolated
        if isFirstReading || !makesOwnChecks {
            liveness.takeLeadersVerdict(isDead: isAboutOurCredential && record?.lastFailure?.isTokenDead == true)
        }
    }
}
