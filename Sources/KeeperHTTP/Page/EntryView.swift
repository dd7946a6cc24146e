internal import Foundation

/// One row of a table of the history.
struct EntryView {
    let time: TimeView
    /// The node or the app that it is about.
    let subject: String
    let story: String
    let outcome: String

    init(_ entry: HistoryEntry, _ language: Language) {
        time = TimeView(Date(timeIntervalSince1970: Double(entry.atMs / 1000)))
        subject = entry.appid ?? entry.node
        let parts = (entry.reason.map { [$0] } ?? []) + [entry.summary]
        story = parts.map(PhraseBook.standard.phrase).joined(by: ": ", "：")[language]
        outcome = entry.appid == nil ? "" : entry.outcome
    }
}

/// A moment, which the page's script shows by the reader's own clock.
struct TimeView {
    let iso: String
    /// `2026-01-31 12:00:00 UTC`.
    let text: String

    init(_ date: Date) {
        iso = date.formatted(.iso8601)
        text = iso.replacing("T", with: " ").replacing("Z", with: " UTC")
    }
}

extension BinaryInteger {
    /// `1,234,567`.
    var grouped: String {
        let digits = Array(String(self))
        return digits.enumerated().map { index, digit in
            index > 0 && (digits.count - index).isMultiple(of: 3) ? ",\(digit)" : String(digit)
        }.joined()
    }
}
