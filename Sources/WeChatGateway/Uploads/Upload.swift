import CurlClient
import HTTPTypes
import HummingbirdCore
import KeeperHTTP
import KeeperMessages
import NIOCore

/// A request's body on its way to WeChat, with a copy so that the call can be repeated.
///
/// The copy is in memory up to 256 KB and in the `Spool` beyond that. A body that is too large, or for which the spool has
/// no room, still goes through, but only once.
final class Upload {
    /// WeChat's largest file, and room for the multipart framing.
    private static let repeatLimit = (20 << 20) + (64 << 10)
    private static let memoryLimit = 256 << 10

    /// Whether there is a copy of all that has been received.
    private(set) var isRepeatable: Bool
    /// Why the spool did not take the copy.
    private(set) var spoolWarning: Message?
    /// Nil for a body in chunks.
    private let length: Int?
    private let spool: Spool?
    /// Nil once the caller has sent everything.
    private var source: RequestBody.AsyncIterator?
    private var memory: [UInt8] = []
    private var file: Spool.File?
    private var received = 0
    private var position = 0

    /// An empty body.
    init() {
        isRepeatable = false
        length = 0
        spool = nil
    }

    /// Invites the caller to send the request's body; without a `spool`, no copy is kept.
    init(of request: Request, on connection: Connection, copyingTo spool: Spool?) {
        isRepeatable = spool != nil
        source = request.body.makeAsyncIterator()
        length = request.headers[.contentLength].flatMap { Int($0) }
        self.spool = spool
        if request.headers.contains(.expect) {
            connection.inviteBody()
        }
    }

    /// What `next` has not returned yet.
    var remainder: CurlRequest.Remainder {
        if source == nil, position == received { return .nothing }
        guard let length else { return .unknown }
        return .bytes(length - position)
    }

    /// Starts over; only if `isRepeatable`.
    func rewind() { position = 0 }

    /// The next chunk; nil if the caller has broken off, or the copy cannot be read.
    func next() async -> [UInt8]? {
        let chunk = try? await position < received ? replay() : receive()
        position += chunk?.count ?? 0
        return chunk
    }

    private func receive() async throws -> [UInt8] {
        var chunk: [UInt8] = []
        chunk.reserveCapacity(min(length ?? 0, CurlStream.chunkSize * 2))
        // A slow caller's bytes go on after a second, or the call would look stalled.
        let end = ContinuousClock.now + .seconds(1)
        while chunk.count < (.now < end ? CurlStream.chunkSize : 1) || received + chunk.count == length,
            var iterator = source.take(), let buffer = try await iterator.next(isolation: #isolation)
        {
            chunk += buffer.readableBytesView
            source = iterator
        }
        received += chunk.count
        if isRepeatable { await keep(chunk) }
        return chunk
    }

    private func keep(_ chunk: [UInt8]) async {
        let size = length ?? received
        guard let spool, size <= Self.repeatLimit else { return dropCopy() }
        memory += chunk
        guard size > Self.memoryLimit else { return }
        do throws(Message) {
            if file == nil { file = try await Spool.File(in: spool) }
            try await file?.append(memory)
            memory = []
        } catch {
            // A cancelled call is no news about the disk.
            if !Task.isCancelled { spoolWarning = error }
            dropCopy()
        }
    }

    /// Frees the room at once, since the call may go on for minutes.
    private func dropCopy() {
        isRepeatable = false
        memory = []
        file = nil
    }

    private func replay() async throws -> [UInt8] {
        guard let file else { return memory }
        return try await file.read(min(CurlStream.chunkSize, received - position), at: position)
    }
}
