import KeeperCore
import Storage

/// Keeps each client's `CallTally` among the store's compare-and-swap records, which also hold the key uses.
///
/// A client has one record for even days and one for odd days, so that nodes whose clocks disagree at midnight do not
/// overwrite each other. An earlier day's record does not decrypt, and reads as empty.
struct TallyStore {
    struct Record {
        let client: String
        let tally: CallTally
        /// What nodes have written with the secondary secret, while `cluster.secret` is being rotated.
        var secondaryTally = CallTally()
        fileprivate let text: String
    }

    let store: any TrafficStore
    let keyring: Keyring

    func read(_ clients: [String], on day: BeijingDay) async throws(StoreError) -> [Record] {
        var records = try await primaryRecords(of: clients, on: day)
        guard let secondary = keyring.secondary else { return records }

        let others = try await TallyStore(store: store, keyring: secondary).primaryRecords(of: clients, on: day)
        for (index, other) in others.enumerated() {
            records[index].secondaryTally = other.tally
        }
        return records
    }

    /// Replaces records, and returns the clients whose record another node has changed since it was read.
    func write(
        _ updates: [(record: Record, tally: CallTally)],
        on day: BeijingDay
    ) async throws(StoreError) -> [String] {
        var conflicts: [String] = []
        for chunk in updates.chunks {
            let replacements = chunk.map { record, tally in
                let text = keyring.encryptTable(tally.table, context: context(of: record.client, on: day))
                return KeyUsesReplacement(id: id(of: record.client, on: day), old: record.text, new: text)
            }
            let rejectedIDs = try await store.replace(replacements)
            conflicts += zip(chunk, replacements).filter { rejectedIDs.contains($1.id) }.map(\.0.record.client)
        }
        return conflicts
    }

    /// Empties the records that were written with the secondary secret.
    ///
    /// Synchronize first, so that today's counts are kept.
    func eraseSecondary(of clients: [String]) async throws(StoreError) {
        guard let secondary = keyring.secondary else { return }
        let old = TallyStore(store: store, keyring: secondary)
        for day in [BeijingDay(number: 0), BeijingDay(number: 1)] {
            let records = try await old.primaryRecords(of: clients, on: day).filter { !$0.text.isEmpty }
            let erasures = records.map { KeyUsesReplacement(id: old.id(of: $0.client, on: day), old: $0.text, new: "") }
            for chunk in erasures.chunks {
                _ = try await store.replace(chunk)
            }
        }
    }

    private func primaryRecords(of clients: [String], on day: BeijingDay) async throws(StoreError) -> [Record] {
        var records: [Record] = []
        for chunk in clients.chunks {
            let texts = try await store.keyUses(of: chunk.map { id(of: $0, on: day) })
            records += zip(chunk, texts).map { client, text in
                let table = keyring.decryptTable(text, context: context(of: client, on: day))
                return Record(client: client, tally: CallTally(table: table), text: text)
            }
        }
        return records
    }

    private func id(of client: String, on day: BeijingDay) -> String {
        keyring.id(of: ["tally", client, String(day.number % 2)])
    }

    private func context(of client: String, on day: BeijingDay) -> String { "tally \(day.number) \(client)" }
}
