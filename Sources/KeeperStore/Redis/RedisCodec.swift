import CHiredis
import KeeperCore
import NIOCore

/// A command's name and arguments.
///
/// It may hold a password or a token, so never log one.
typealias RedisCommand = [String]

/// A reply in RESP2.
///
/// Its texts are ASCII, so comparing and hashing them is cheap and exact; any other byte has become U+001A (substitute).
/// Its accessors return an empty value for a reply of another type.
enum RedisReply: Sendable, Equatable {
    case string(String)
    case error(String)
    case integer(Int64)
    case array([RedisReply])
    case null

    var text: String { if case .string(let text) = self { text } else { "" } }
    var elements: [RedisReply] { if case .array(let elements) = self { elements } else { [] } }
    subscript(index: Int) -> RedisReply { index < elements.count ? elements[index] : .null }

    /// The reply itself, unless it is an error.
    func get() throws(StoreError) -> RedisReply {
        guard case .error(let line) = self else { return self }
        let refusal = StoreRefusal(redisError: line)
        ErrorTranscript.current?.record(line, as: refusal)
        throw .rejected(refusal)
    }
}

/// Turns bytes from the server into replies, with hiredis's reader.
///
/// Owns the reader and frees it. After an error the reader is dead: every later call fails, so the connection must be
/// closed. Not thread-safe; it belongs to one event loop.
@safe final class RedisReplyDecoder {
    /// The most bytes of an unfinished reply.
    static let maximumBacklog = 16 << 20
    /// hiredis 1.x has no limit of its own, and frees nested replies recursively.
    private static let maximumDepth = 7

    /// The bytes fed since the last complete reply.
    private var backlog = 0

    // SAFETY: made in `init`, freed in `deinit`, never handed out.
    private let reader: UnsafeMutablePointer<redisReader>

    init() {
        // SAFETY: a null pointer means that memory has run out, which no Swift program survives either.
        guard let reader = unsafe chiredis_reader_create() else {
            preconditionFailure("redisReaderCreate: out of memory")
        }
        unsafe self.reader = reader
    }

    deinit {
        // SAFETY: the only reference to the reader ends here.
        unsafe redisReaderFree(reader)
    }

    /// Copies `bytes` into the reader.
    func feed(_ bytes: ByteBuffer) throws(StoreError) {
        // SAFETY: hiredis copies the bytes before it returns; the pointer does not outlive the closure.
        let result = unsafe bytes.withUnsafeReadableBytes { raw in
            unsafe redisReaderFeed(reader, raw.baseAddress?.assumingMemoryBound(to: CChar.self), raw.count)
        }
        guard result == REDIS_OK else { throw .unexpectedReply }
        backlog += bytes.readableBytes
        guard backlog <= Self.maximumBacklog else { throw .unexpectedReply }
    }

    /// The next complete reply, or nil if more bytes are needed.
    func next() throws(StoreError) -> RedisReply? {
        // SAFETY: hiredis writes the pointer of a finished reply, or null.
        var pointer: UnsafeMutableRawPointer?
        guard unsafe redisReaderGetReply(reader, &pointer) == REDIS_OK,
            unsafe reader.pointee.ridx <= Self.maximumDepth + 1
        else {
            throw .unexpectedReply
        }
        guard let pointer = unsafe pointer else { return nil }
        backlog = 0
        // SAFETY: hiredis's default functions make a redisReply, which is ours until this free.
        defer { unsafe freeReplyObject(pointer) }
        return unsafe Self.copy(pointer.assumingMemoryBound(to: redisReply.self))
    }

    /// An array that is nested too deeply becomes null.
    @unsafe private static func copy(_ pointer: UnsafePointer<redisReply>, depth: Int = 0) -> RedisReply {
        // SAFETY: for these types `str` points to `len` bytes, and `element` to `elements` replies.
        let reply = unsafe pointer.pointee
        let bytes = unsafe UnsafeRawBufferPointer(start: reply.str, count: reply.str == nil ? 0 : Int(reply.len))
        switch unsafe reply.type {
        case REDIS_REPLY_STATUS, REDIS_REPLY_STRING: return unsafe .string(ascii(bytes))
        case REDIS_REPLY_ERROR: return unsafe .error(ascii(bytes))
        case REDIS_REPLY_INTEGER: return unsafe .integer(Int64(reply.integer))
        case REDIS_REPLY_ARRAY where depth < maximumDepth:
            return unsafe .array((0..<Int(reply.elements)).map { unsafe copy(reply.element[$0]!, depth: depth + 1) })
        default: return .null
        }
    }

    /// All that we store is ASCII, and Swift takes seconds to compare a few thousand combining marks.
    private static func ascii(_ bytes: UnsafeRawBufferPointer) -> String {
        let text = unsafe String(decoding: bytes, as: UTF8.self)
        if text.utf8Span.isKnownASCII { return text }
        return unsafe String(decoding: bytes.map { $0 < 0x80 ? $0 : 0x1A }, as: UTF8.self)
    }
}

extension ByteBuffer {
    mutating func writeCommand(_ command: RedisCommand) {
        writeString("*\(command.count)\r\n")
        for argument in command { writeString("$\(argument.utf8.count)\r\n\(argument)\r\n") }
    }
}

extension StringProtocol {
    /// Whether text from a server could be a host, a version or a setting, and so may be logged.
    var isPlainWord: Bool {
        (1...253).contains(utf8.count)
            && allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-_:".contains($0)) }
    }
}
