import Basics
import FoundationEssentials
import Localization

/// The stored form of a batch of calls: one row per distinct error message, followed by one row per call.
///
/// Calls refer to messages by index, because a message is several times as long as a call and tends to repeat.
enum CallTable {
    /// Keeps a batch below `MAX_BATCH_BYTES` in `traffic.lua` by dropping any additional messages.
    private static let maxMessages = 16
    /// A later version may add fields, but a message row will always have fewer than a call row.
    private static let fieldsPerMessage = 2..<fieldsPerCall
    /// The fields of format 1.
    ///
    /// The address follows them.
    private static let fieldsPerCall = 11

    static func rows(for calls: [CallRecord]) -> [[String]] {
        // Rare errors come first, so that many variants of one error cannot displace them.
        let rarestFirst = calls.filter { $0.errorMessage != nil }.grouped(by: \.error).sorted { $0.count < $1.count }
        let distinct = rarestFirst.flatMap { Set($0.compactMap(\.errorMessage)) }
        let messages = Array(distinct.prefix(maxMessages))
        return messages.map(row(for:)) + calls.map { row(for: $0, messages: messages) }
    }

    /// Parses a table, skipping malformed rows.
    static func calls(in rows: [[String]]) -> [CallRecord] {
        let messages = rows.prefix { fieldsPerMessage.contains($0.count) }.map { row in
            Localized(en: "\(verbatim: row[0])", zh: "\(verbatim: row[1])")
        }
        return rows.dropFirst(messages.count).compactMap { call(in: $0, messages: messages) }
    }

    private static func row(for message: Localized) -> [String] {
        [message.text(in: .english), message.text(in: .chinese)]
    }

    private static func row(for call: CallRecord, messages: [Localized]) -> [String] {
        let messageIndex = messages.firstIndex { $0 == call.errorMessage }
        return [
            String(call.at.unixMilliseconds), call.node, call.client, call.app, call.path, String(call.status),
            String(call.errcode), call.rid ?? "", String(call.milliseconds), call.error ?? "",
            messageIndex?.description ?? "", call.address,
        ]
    }

    private static func call(in row: [String], messages: [Localized]) -> CallRecord? {
        guard row.count >= fieldsPerCall, let time = Int(row[0]) else { return nil }
        guard let status = Int(row[5]), let errcode = Int(row[6]) else { return nil }
        guard let milliseconds = Int(row[8]) else { return nil }

        var call = CallRecord(at: Date(unixMilliseconds: time), client: row[2], app: row[3], path: row[4])
        call.node = row[1]
        call.status = status
        call.errcode = errcode
        call.rid = row[7].isEmpty ? nil : row[7]
        call.milliseconds = milliseconds
        call.error = row[9].isEmpty ? nil : row[9]
        if let index = Int(row[10]), messages.indices.contains(index) {
            call.errorMessage = messages[index]
        }
        call.address = row.dropFirst(fieldsPerCall).first ?? ""
        return call
    }
}
