import Basics

/// A reply in RESP2.
///
/// Its texts are ASCII, so comparing and hashing them is cheap and exact: the decoder puts U+001A (substitute) for every
/// other byte. Binary values must therefore be stored in an encoding such as base64.
package enum RedisReply: Sendable, Equatable {
    case string(String)
    case error(String)
    case integer(Int64)
    case array([RedisReply])
    case null

    /// The text of a string; empty for a reply of another type.
    package var text: String {
        guard case .string(let text) = self else { return "" }
        return text
    }

    /// The value of an integer; nil for a reply of another type.
    package var integer: Int64? {
        guard case .integer(let value) = self else { return nil }
        return value
    }

    /// The elements of an array; empty for a reply of another type.
    package var elements: [RedisReply] {
        guard case .array(let elements) = self else { return [] }
        return elements
    }

    /// An element of an array; null if there is none at this index.
    package subscript(index: Int) -> RedisReply {
        elements.indices.contains(index) ? elements[index] : .null
    }

    /// Returns the reply itself, unless it is an error.
    ///
    /// - Throws: `RedisError.errorReply`.
    @discardableResult
    package func get() throws(RedisError) -> RedisReply {
        if case .error(let text) = self { throw .errorReply(Secret(text)) }
        return self
    }
}

extension StringProtocol {
    /// Whether text from a server could be a host, a version or a setting, and so may be logged.
    package var isPlainWord: Bool {
        let maxHostNameBytes = 253
        guard (1...maxHostNameBytes).contains(utf8.count) else { return false }
        return utf8.allSatisfy { $0.isAlphanumeric || ".-_:".utf8.contains($0) }
    }
}
