// The standard library's `firstRange(of:)`, `contains` and `replacing` are not specialised for bytes, and take
// milliseconds on a few kilobytes.

extension [UInt8] {
    /// Whether the bytes contain the UTF-8 of `text`.
    ///
    /// The time is linear unless `text` is long and repeats its own beginning, as in `aaa…ab`.
    package func contains(text: String) -> Bool {
        firstIndex(ofBytes: Array(text.utf8), from: 0) != nil
    }

    /// Returns the bytes without the occurrences of `text`, at the same cost as `contains(text:)`.
    package func removing(text: String) -> [UInt8] {
        let unwanted = Array(text.utf8)
        var kept: [UInt8] = []
        var start = 0
        while let match = firstIndex(ofBytes: unwanted, from: start) {
            kept += self[start..<match]
            start = match + unwanted.count
        }
        return kept + self[start...]
    }

    /// An empty pattern is never found.
    private func firstIndex(ofBytes pattern: [UInt8], from start: Int) -> Int? {
        guard let firstByte = pattern.first else { return nil }
        return (start..<count).first { self[$0] == firstByte && self[$0...].starts(with: pattern) }
    }
}
