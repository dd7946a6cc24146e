import Basics
import NIOCore

/// Writes a flat JSON object, keeping members in the order in which they are added.
///
/// Read responses use this because `JSONEncoder` would cost more than the rest of the request combined.
package struct JSONWriter {
    /// Enough for most responses that contain a token.
    private static let initialCapacity = 512

    private var buffer = ByteBufferAllocator().buffer(capacity: initialCapacity)
    private var hasMembers = false

    package init() {
        buffer.writeStaticString("{")
    }

    package mutating func add(_ name: StaticString, _ text: String) {
        writeName(name)
        if JSON.needsEscapes(text) {
            buffer.writeString(JSON.quoted(text))
            return
        }
        buffer.writeStaticString("\"")
        buffer.writeString(text)
        buffer.writeStaticString("\"")
    }

    package mutating func add(_ name: StaticString, _ number: Int) {
        writeName(name)
        buffer.writeString(String(number))
    }

    package mutating func add(_ name: StaticString, _ flag: Bool) {
        writeName(name)
        buffer.writeString(String(flag))
    }

    consuming func finish() -> ByteBuffer {
        buffer.writeStaticString("}")
        return buffer
    }

    private mutating func writeName(_ name: StaticString) {
        buffer.writeStaticString(hasMembers ? ",\"" : "\"")
        buffer.writeStaticString(name)
        buffer.writeStaticString("\":")
        hasMembers = true
    }
}
