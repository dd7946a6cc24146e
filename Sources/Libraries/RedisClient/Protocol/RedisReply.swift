import Basics

/// A RESP2 reply.
///
/// Its strings are always ASCII, so comparing and hashing them is cheap and exact. The decoder replaces every other
/// byte with U+001A (substitute), so binary values must be stored in an encoding such as base64.
package enum RedisReply: Sendable, Equatable {
    case string(String)
    case error(String)
    case integer(Int64)
    case array([RedisReply])
    case null

    /// The text of a string, or an empty string for any other type of reply.
    package var text: String {
        guard case .string(let text) = self else { return "" }
        return text
    }

    /// The value of an integer, or nil for any other type of reply.
    package var integer: Int64? {
        guard case .integer(let value) = self else { return nil }
        return value
    }

    /// The elements of an array, or an empty array for any other type of reply.
    package var elements: [RedisReply] {
        guard case .array(let elements) = self else { return [] }
        return elements
    }

    /// An element of an array, or null if there is none at this index.
    package subscript(index: Int) -> RedisReply {
        elements.indices.contains(index) ? elements[index] : .null
    }

    /// A value in an array of alternating names and values, or null if the name is missing.
    subscript(field name: String) -> RedisReply {
        let nameIndex = stride(from: 0, to: elements.count, by: 2).first { self[$0] == .string(name) }
        return nameIndex.map { self[$0 + 1] } ?? .null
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
    /// Whether text from a server looks like a host, a version or a setting, and so is safe to log.
    package var isPlainWord: Bool {
        let maxHostNameBytes = 253
        guard (1...maxHostNameBytes).contains(utf8.count) else { return false }
        return utf8.allSatisfy { $0.isAlphanumeric || ".-_:".utf8.contains($0) }
    }
}
