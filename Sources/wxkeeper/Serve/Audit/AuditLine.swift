internal import Foundation
internal import KeeperHTTP

/// A record of the audit, with when it was and who writes it.
struct AuditLine: WaitingLine {
    var time = Date.now
    let node: String
    let record: AuditRecord
    /// Told what has become of it: nil if it was written.
    var told: @Sendable (AuditFailure?) -> Void = { _ in }

    /// Most are shorter.
    var size: Int { 512 }

    /// What a line tells that says how many others were lost.
    static let loss = "lost"

    static func lost(_ count: Int, by node: String) -> Self {
        var record = AuditRecord(loss, .failed)
        record.count = count
        return Self(node: node, record: record)
    }

    /// One object of JSON, with the end of its line.
    var text: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        // Strings and numbers always encode.
        let object = (try? encoder.encode(self)).map { String(decoding: $0, as: UTF8.self) } ?? "{}"
        return Console.harmless(object, isOneLine: true) + "\n"
    }
}

extension AuditLine: Encodable {
    private enum Key: String, CodingKey {
        case time, node
    }

    func encode(to encoder: any Encoder) throws {
        var object = encoder.container(keyedBy: Key.self)
        try object.encode(time.formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true)), forKey: .time)
        try object.encode(node, forKey: .node)
        try record.encode(to: encoder)
    }
}
