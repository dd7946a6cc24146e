/// A credential's record as it appeared in one reply from the store.
struct RecordReading {
    /// Nil if the record is missing.
    var record: Record?
    /// The store's clock at the time of the reply.
    var storeTime: Instant
    /// When we sent the command, on our own clock.
    var sentAt: Instant

    /// The record's credential with its times on our own clock.
    var localCredential: Credential? { record?.credential?.localized(senderTime: storeTime, sentAt: sentAt) }
}

extension RecordReading {
    init(afterWrite reply: StoreReply, sentAt: Instant) {
        self.init(record: reply.writtenRecord, storeTime: reply.time, sentAt: sentAt)
    }
}
