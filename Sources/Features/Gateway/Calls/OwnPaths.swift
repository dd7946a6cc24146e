/// Recognizes misspellings of our own API's paths, which must not be forwarded because the body may hold a secret.
struct OwnPaths {
    /// Such as `/admin/`.
    private let firstSegments: [[UInt8]]
    /// Such as `/admin/apps/`.
    ///
    /// One segment alone is too common a word to look for in the middle of a path.
    private let segmentPairs: [[UInt8]]

    init(_ paths: [String]) {
        let segments = paths.map { $0.split(separator: "/") }
        // WeChat has paths below `/card` too.
        firstSegments = Set(segments.compactMap(\.first)).subtracting(["card"]).map { Array("/\($0)/".utf8) }
        segmentPairs = Set(segments.filter { $0.count >= 2 }.map { "/\($0[0])/\($0[1])/" }).map { Array($0.utf8) }
    }

    /// Whether the path is below one of ours, or is one of ours behind a prefix such as `/api`, ignoring case.
    func resemble(_ path: WeChatPath) -> Bool {
        let bytes = path.folded
        if firstSegments.contains(where: { bytes.starts(with: $0) }) { return true }

        // Any other path may be very long, and is rejected anyway.
        guard path.isPlain else { return false }
        return bytes.indices.contains { index in
            bytes[index] == UInt8(ascii: "/") && segmentPairs.contains { bytes[index...].starts(with: $0) }
        }
    }
}
