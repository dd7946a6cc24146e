import Basics

/// What the store holds of one credential, and what we still owe it.
struct Replication {
    /// A record without its credential, which is either ours or of no interest.
    struct Stored: Equatable {
        /// Nil if the record is missing.
        var revision: Record.Revision?
        var lastFailure: FetchFailure?
        var isMarked: Bool
        var isForeign: Bool
    }

    /// The record as we last saw it; nil until it has been read once.
    private(set) var stored: Stored?
    private(set) var callGuard = CallGuard()

    /// When we first saw that the record lacks our credential; nil if it does not.
    ///
    /// The leader writes the credential back at once, and a follower after `Schedule.restoreDelay`.
    private(set) var behindSince: Instant?

    /// The `store` or `finish` for our open call, until the store has replied to it.
    ///
    /// Meanwhile we announce no other call, and a node that shuts down waits for it.
    private(set) var pendingClose: StoreCommand?

    /// When our last write ended, with a reply or without.
    ///
    /// A tick sent before then may show the record without it.
    private(set) var lastWriteEnd = Instant.origin

    /// Planned writes pause until then, so that a store that undoes or refuses them is not flooded.
    private(set) var nextWrite = Instant.origin

    /// The highest version that a node of this cluster has given out, as far as we know.
    ///
    /// It outlives a provisional credential, so that the next version is higher even if the store's clock was set back.
    private var highestVersion = Record.emptyVersion

    var storedVersion: UInt64 { stored?.revision?.version ?? Record.emptyVersion }

    var isKnownToBeUnmarked: Bool { stored?.isMarked == false }

    /// Whether the record holds this very credential or, if that is nil, none.
    func holds(_ credential: Credential?) -> Bool {
        guard let stored, !stored.isForeign else { return false }
        guard credential?.isProvisional != true else { return false }
        return storedVersion == Record.version(holding: credential)
    }

    /// The version for the result of a call that starts now.
    func nextVersion(after credential: Credential?, _ context: NodeContext) -> UInt64 {
        let storeTime = context.now + context.storeOffset
        let previous = max(Record.version(holding: credential), highestVersion)
        return max(UInt64(clamping: storeTime.sinceOrigin.milliseconds), previous + 1)
    }

    mutating func observe(_ record: Record?, at now: Instant) {
        stored = Stored(
            revision: record?.revision,
            lastFailure: record?.lastFailure,
            isMarked: record?.isMarked == true,
            isForeign: record?.isForeign == true
        )
        callGuard.observe(record, at: now)
    }

    mutating func noteWhetherBehind(_ ours: Credential?, at now: Instant) {
        let lacksOurCredential = ours != nil && !holds(ours)
        if lacksOurCredential {
            behindSince = behindSince ?? now
        } else {
            behindSince = nil
        }
    }

    mutating func noteVersion(of credential: Credential?) {
        highestVersion = max(highestVersion, Record.version(holding: credential))
    }

    mutating func noteAdoption(of credential: Credential) {
        noteVersion(of: credential)
        if credential.isProvisional {
            // It has no version, so it cannot be restored to the store.
            behindSince = nil
        }
    }

    mutating func beginClosing(with command: StoreCommand) {
        pendingClose = command
    }

    mutating func abandonClosing() {
        pendingClose = nil
    }

    mutating func storeReplied(to command: StoreCommand) {
        if command == pendingClose {
            pendingClose = nil
        }
    }

    mutating func writeEnded(at now: Instant) {
        lastWriteEnd = now
        nextWrite = max(nextWrite, now + Schedule.retryPause)
    }
}
