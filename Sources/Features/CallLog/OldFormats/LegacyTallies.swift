import KeeperCore
import Storage

/// The tallies that 1.0.0-rc.2 stored among the key uses, with one record for even days and one for odd days.
struct LegacyTallies {
    let store: any TrafficStore
    let keyring: Keyring

    /// Returns the clients' tallies for a day, and tries to delete their records, whose room the key uses need.
    func take(of clients: [String], on day: BeijingDay) async throws(StoreError) -> BudgetReport {
        var report = BudgetReport(day: day.number)
        var deletions: [RecordSwap] = []
        for secret in keyring.perSecret {
            let records = clients.flatMap { client in
                ["0", "1"].map { parity in (client: client, id: secret.id(of: ["tally", client, parity])) }
            }
            for chunk in records.chunks {
                let texts = try await store.keyUses(of: chunk.map(\.id))
                for (record, text) in zip(chunk, texts) where !text.isEmpty {
                    // Another day's record does not decrypt, and reads as empty.
                    let table = secret.decryptTable(text, context: "tally \(day.number) \(record.client)")
                    report.sent[record.client, default: CallTally()].merge(Self.tally(in: table))
                    deletions.append(RecordSwap(id: record.id, old: text, new: ""))
                }
            }
        }
        for chunk in deletions.chunks {
            guard (try? await store.replace(chunk)) != nil else { break }
        }
        return report
    }

    private static func tally(in table: [[String]]) -> CallTally {
        var counts: [UInt64: Int] = [:]
        for fields in table where fields.count >= 2 {
            guard let process = UInt64(fields[0]) else { continue }
            counts[process] = Int(fields[1])
        }
        return CallTally(counts: counts)
    }
}
