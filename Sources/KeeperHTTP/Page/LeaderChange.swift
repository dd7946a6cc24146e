internal import Foundation

/// How it came that the node leads which leads now.
struct LeaderChange {
    /// What ended the term before.
    let reason: Phrase
    /// Whose order it was; nil: nobody's.
    let client: String?
    let date: Date

    /// An order is carried out within this time.
    private static let longestOrder: Int64 = 30_000

    /// Nil if the history has not told of this term yet, or does not any more.
    init?(to epoch: UInt64, in terms: [HistoryEntry]) {
        guard let place = terms.firstIndex(where: { $0.what == "takeover" && $0.epoch == epoch }) else { return nil }
        let takeover = terms[place]
        reason =
            takeover.reason.map(PhraseBook.standard.phrase)
            ?? Phrase("nobody led before, as far as Redis knows", "Redis 里没有上一任 leader 的记录")
        date = Date(timeIntervalSince1970: Double(takeover.atMs) / 1000)
        // Newest first: what led to it stands behind it.
        client =
            terms[(place + 1)...].prefix { $0.what != "takeover" }.first { entry in
                entry.what == "order" && takeover.atMs - entry.atMs < Self.longestOrder
                    && entry.summary.hasSuffix("step down")
            }?.client
    }
}
