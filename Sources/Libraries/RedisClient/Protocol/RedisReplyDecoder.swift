import CHiredis
import NIOCore

/// Decodes bytes from the server into replies, using hiredis's reader.
///
/// Its only error is `protocolViolation`, which is unrecoverable, so the connection must then be closed. The decoder is
/// not thread-safe and belongs to one event loop.
@safe final class RedisReplyDecoder {
    private static let maxReplyBytes = 16 << 20
    /// The maximum array nesting depth.
    ///
    /// hiredis 1.x has no limit and frees nested arrays recursively.
    private static let maxDepth = 7

    // SAFETY: The reader is made in `init`, freed in `deinit` and never handed out.
    private let reader: UnsafeMutablePointer<redisReader>
    private var bytesSinceLastReply = 0

    init() {
        // SAFETY: The pointer is null only if allocation failed, which is always fatal in Swift.
        guard let reader = unsafe chiredis_reader_create() else {
            preconditionFailure("redisReaderCreate: out of memory")
        }
        unsafe self.reader = reader
    }

    deinit {
        // SAFETY: This is the only reference to the reader.
        unsafe redisReaderFree(reader)
    }

    /// Copies `bytes` into the reader.
    func feed(_ bytes: ByteBuffer) throws(RedisError) {
        // SAFETY: hiredis copies the bytes before it returns, so the pointer does not outlive the closure.
        let status = unsafe bytes.withUnsafeReadableBytes { raw in
            unsafe redisReaderFeed(reader, raw.baseAddress?.assumingMemoryBound(to: CChar.self), raw.count)
        }
        guard status == REDIS_OK else { throw .protocolViolation }

        bytesSinceLastReply += bytes.readableBytes
        guard bytesSinceLastReply <= Self.maxReplyBytes else { throw .protocolViolation }
    }

    /// The next complete reply, or nil if more bytes are needed.
    func next() throws(RedisError) -> RedisReply? {
        // SAFETY: hiredis stores either a pointer to a complete reply or null.
        var pointer: UnsafeMutableRawPointer?
        guard unsafe redisReaderGetReply(reader, &pointer) == REDIS_OK else { throw .protocolViolation }

        // SAFETY: The reader is valid, and `ridx` is just an integer holding the current nesting depth.
        let unfinishedDepth = unsafe reader.pointee.ridx
        guard unfinishedDepth <= Self.maxDepth + 1 else { throw .protocolViolation }

        guard let pointer = unsafe pointer else { return nil }
        bytesSinceLastReply = 0

        // SAFETY: hiredis's default functions allocate a `redisReply`, and we own it.
        defer { unsafe freeReplyObject(pointer) }
        return unsafe Self.copy(pointer.assumingMemoryBound(to: redisReply.self), depth: 0)
    }

    /// Copies a reply out of hiredis's memory.
    ///
    /// An array that is nested too deeply becomes null.
    @unsafe private static func copy(_ pointer: UnsafePointer<redisReply>, depth: Int) -> RedisReply {
        // SAFETY: `type` says which of the fields are valid. In an array, `element` points to `elements` replies.
        let reply = unsafe pointer.pointee
        switch unsafe reply.type {
        case REDIS_REPLY_STATUS, REDIS_REPLY_STRING:
            return unsafe .string(asciiText(of: reply))
        case REDIS_REPLY_ERROR:
            return unsafe .error(asciiText(of: reply))
        case REDIS_REPLY_INTEGER:
            return unsafe .integer(Int64(reply.integer))
        case REDIS_REPLY_ARRAY where depth < maxDepth:
            let count = unsafe Int(reply.elements)
            return .array((0..<count).map { unsafe copy(reply.element[$0]!, depth: depth + 1) })
        default:
            return .null
        }
    }

    /// Returns the reply's text with non-ASCII bytes replaced.
    ///
    /// Swift can take seconds to compare strings that contain thousands of combining marks.
    @unsafe private static func asciiText(of reply: redisReply) -> String {
        // SAFETY: In a string or an error, `str` points to `len` bytes. They are copied before this function returns.
        guard let start = unsafe reply.str else { return "" }
        let bytes = unsafe UnsafeRawBufferPointer(start: start, count: Int(reply.len))
        let text = unsafe String(decoding: bytes, as: UTF8.self)
        if text.utf8Span.isKnownASCII { return text }

        let substitute: UInt8 = 0x1A
        let asciiBytes = unsafe bytes.map { $0 < 0x80 ? $0 : substitute }
        return String(decoding: asciiBytes, as: UTF8.self)
    }
}
