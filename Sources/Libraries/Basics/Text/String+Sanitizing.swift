extension StringProtocol {
    /// Makes untrusted text safe to quote.
    ///
    /// The text is truncated to `limit` bytes, and every byte that is not printable ASCII is replaced with `?`.
    package func printable(limit: Int = 80) -> String {
        func isPrintable(_ byte: UInt8) -> Bool { byte.isVisible || byte == UInt8(ascii: " ") }

        let text = String(self)
        let bytes = text.utf8
        if bytes.count <= limit, text.allBytesSatisfy(isPrintable) { return text }

        let printableBytes = bytes.prefix(limit).map { isPrintable($0) ? $0 : UInt8(ascii: "?") }
        let ellipsis = bytes.count > limit ? "..." : ""
        return String(utf8: printableBytes) + ellipsis
    }

    /// Replaces each secret with `<redacted>`.
    ///
    /// A message may include only part of a secret, so any match of six or more bytes is redacted too.
    package func redacting(_ secrets: [String]) -> String {
        let text = Array(utf8)
        var hiddenIndices = Set<Int>()
        for secret in secrets where !secret.isEmpty {
            hiddenIndices.formUnion(indicesOfFragments(of: Array(secret.utf8), in: text))
        }

        var redacted: [UInt8] = []
        for index in text.indices {
            if !hiddenIndices.contains(index) {
                redacted.append(text[index])
            } else if !hiddenIndices.contains(index - 1) {
                // One marker replaces a whole run of hidden bytes.
                redacted.append(contentsOf: "<redacted>".utf8)
            }
        }
        return String(utf8: redacted)
    }
}

extension String {
    /// Replaces control and bidirectional formatting characters with spaces.
    ///
    /// These characters could be used to forge lines in logs, terminals or chat messages.
    package func withoutControls(except kept: Unicode.Scalar? = nil) -> String {
        let scalars = unicodeScalars.map { scalar -> Unicode.Scalar in
            let isReplaced = scalar.controlsLayout && scalar != kept
            return isReplaced ? " " : scalar
        }
        return String(UnicodeScalarView(scalars))
    }
}

extension Unicode.Scalar {
    fileprivate var controlsLayout: Bool {
        switch value {
        case 0...0x1F, 0x7F...0x9F: true  // Control characters
        case 0x2028, 0x2029: true  // Line and paragraph separators
        case 0x202A...0x202E, 0x2066...0x2069: true  // Bidirectional formatting characters
        default: false
        }
    }
}

/// Returns the indices in `text` that match six consecutive bytes of the secret, or all of a shorter secret.
private func indicesOfFragments(of secret: [UInt8], in text: [UInt8]) -> Set<Int> {
    let length = min(6, secret.count)
    let fragmentStarts = secret.indices.dropLast(length - 1)
    let fragments = Set(fragmentStarts.map { secret[$0..<$0 + length] })

    var indices = Set<Int>()
    for start in text.indices.dropLast(length - 1) {
        let range = start..<start + length
        if fragments.contains(text[range]) {
            indices.formUnion(range)
        }
    }
    return indices
}
