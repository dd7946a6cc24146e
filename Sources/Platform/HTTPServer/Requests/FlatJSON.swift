import Basics
import NIOCore

/// A JSON object without nested values, whose members keep the order in which they are added.
///
/// Read responses use this because `JSONEncoder` cannot keep WeChat's order of members.
package struct FlatJSON: Equatable, Sendable {
    private enum Value: Equatable {
        case text(String)
        case number(Int)
        case flag(Bool)
    }

    private struct Member: Equatable {
        /// Must not need escapes.
        let name: String
        let value: Value
    }

    // Enough for most responses that contain a token.
    private static let typicalMemberCount = 4
    private static let typicalBytes = 512

    private var members: [Member] = []

    package init() {
        members.reserveCapacity(Self.typicalMemberCount)
    }

    package mutating func add(_ name: String, _ text: String) {
        members.append(Member(name: name, value: .text(text)))
    }

    package mutating func add(_ name: String, _ number: Int) {
        members.append(Member(name: name, value: .number(number)))
    }

    package mutating func add(_ name: String, _ flag: Bool) {
        members.append(Member(name: name, value: .flag(flag)))
    }

    func encoded() -> ByteBuffer {
        var buffer = ByteBufferAllocator().buffer(capacity: Self.typicalBytes)
        buffer.writeStaticString("{")
        for (index, member) in members.enumerated() {
            buffer.writeStaticString(index == 0 ? "\"" : ",\"")
            buffer.writeString(member.name)
            buffer.writeStaticString("\":")
            switch member.value {
            case .text(let text): buffer.writeString(JSON.needsEscapes(text) ? JSON.quoted(text) : "\"\(text)\"")
            case .number(let number): buffer.writeString(String(number))
            case .flag(let flag): buffer.writeString(String(flag))
            }
        }
        buffer.writeStaticString("}")
        return buffer
    }
}
