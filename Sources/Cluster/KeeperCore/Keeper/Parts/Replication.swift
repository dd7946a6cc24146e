import Basics

/// Tracks what the store holds for one credential, and what this node still has to write.
struct Replication {
    /// A record's metadata.
    ///
    /// The credential is omitted, because we have either adopted it already or do not need it.
    struct Stored: Equatable {
        /// Nil if the record is missing.
        var revision: Record.Revision?
        var lastFailure: FetchFailure?
        var isMarked: Bool
        var isForeign: Bool
    }

    /// The record as we last saw it, or nil before the first read.
    private(set) var stored: Stored?
    private var readAt = Instant.origin
    private(set) var callGuard = CallGuard()

    /// When we first saw that our credential was missing from the record, or nil if the record is up to date.
    ///
    /// The leader writes the credential back immediately, and a follower after `Schedule.restoreDelay`.
    private(set) var behindSince: Instant?

    /// The `store` or `finish` for our open call, kept until the store replies to it.
    ///
    /// While this is set, we do not announce another call, and a graceful shutdown is delayed.
    private(set) var pendingClose: StoreCommand?

    /// When our last write ended, with or without a reply.
    ///
    /// A tick that was sent before this time may not reflect the write.
    private(set) var lastWriteEnd = Instant.origin

    /// When our writes began to fail.
    ///
    /// A reply resets it, and so does a new version of the record.
    private(set) var failingSince: Instant?

    /// The earliest time for the next planned write, so that we do not flood a store that rejects or undoes writes.
    private(set) var nextWrite = Instant.origin

    /// The highest version that any node in this cluster has assigned, as far as we know.
    ///
    /// It is kept while the credential is provisional, so that the next version is higher even if the store's
    /// clock was set back.
    private var highestVersion = Record.emptyVersion

    var storedVersion: UInt64 { stored?.revision?.version ?? Record.emptyVersion }

    var isRecordUnmarked: Bool { stored?.isMarked == false }

    /// Whether the record holds exactly this credential, or holds none if `credential` is nil.
    func holds(_ credential: Credential?) -> Bool {
        guard let stored, !stored.isForeign else { return false }
        guard credential?.isProvisional != true else { return false }
        return storedVersion == Record.version(holding: credential)
    }

    /// Whether the mark that we last saw on `credential` is gone, perhaps only because the store has lost data.
    func mayHaveLostMark(on credential: Credential, in record: Record?, _ situation: Situation) -> Bool {
        let wasMarked = holds(credential) && stored?.isMarked == true
        guard wasMarked, record?.isMarked != true else { return false }

        let wasDeleted = record == nil || record?.call?.isPlaceholder == true
        return wasDeleted || situation.storeChangedAt > readAt
    }

    /// The version for the result of a call that starts now.
    func nextVersion(after credential: Credential?, _ context: NodeContext) -> UInt64 {
        let storeTime = context.now + context.storeOffset
        let previous = max(Record.version(holding: credential), highestVersion)
        return max(UInt64(clamping: storeTime.sinceOrigin.milliseconds), previous + 1)
    }

    mutating func observe(_ record: Record?, at now: Instant) {
        if record?.version != stored?.revision?.version {
            failingSince = nil
        }
        stored = Stored(
            revision: record?.revision,
            lastFailure: record?.lastFailure,
            isMarked: record?.isMarked == true,
            isForeign: record?.isForeign == true
        )
        readAt = now
        callGuard.observe(record, at: now)
    }

    mutating func updateBehindSince(_ ours: Credential?, at now: Instant) {
        let isStoreBehind = ours != nil && !holds(ours)
        if isStoreBehind {
            behindSince = behindSince ?? now
        } else {
            behindSince = nil
        }
    }

    mutating func recordVersion(of credential: Credential?) {
        highestVersion = max(highestVersion, Record.version(holding: credential))
    }

    mutating func recordAdoption(of credential: Credential) {
        recordVersion(of: credential)
        if credential.isProvisional {
            // A provisional credential has no version, so it cannot be written back to the store.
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

    mutating func writeEnded(hasReply: Bool, at now: Instant) {
        if hasReply {
            failingSince = nil
        } else {
            failingSince = failingSince ?? now
        }
        lastWriteEnd = now
        nextWrite = max(nextWrite, now + Schedule.retryPause)
    }
}
