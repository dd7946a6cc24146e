import CurlClient
import HTTPServer
import HTTPTypes
import HummingbirdCore
import Localization
import NIOCore

/// A request's body on its way to WeChat, with a copy so that the call can be repeated.
///
/// The copy is in memory up to 256 KB and in the `Spool` beyond that. A body that is too large, or for which the spool
/// has no room, still goes through, but only once.
final class Upload {
    /// All bytes that have been received so far.
    private enum Copy {
        case inMemory([UInt8])
        case onDisk(Spool.File)
    }

    /// WeChat's largest file, and room for the multipart framing.
    private static let maxCopyBytes = (20 << 20) + (64 << 10)
    private static let maxMemoryBytes = 256 << 10
    /// After this time a slow caller's bytes go on as they are, or the call would look stalled.
    private static let maxTimeToFillChunk = Duration.seconds(1)

    /// Why the spool did not take the copy.
    private(set) var spoolWarning: Message?

    /// The length that the caller has announced; nil for a body in chunks.
    private let contentLength: Int?
    private let spool: Spool?
    /// The rest of the body; nil once the caller has sent all of it.
    private var source: RequestBody.AsyncIterator?
    /// Nil if no copy is wanted, or if it had to be given up.
    private var copy: Copy?
    private var receivedBytes = 0
    /// Where in the body `next` continues; it is behind `receivedBytes` only after `rewind`.
    private var position = 0

    /// An empty body.
    init() {
        contentLength = 0
        spool = nil
    }

    /// Invites the caller to send the request's body; without a `spool`, no copy is kept.
    ///
    /// Only a POST has a body for WeChat. Some clients repeat a GET's parameters in its body, key included.
    init(of request: Request, on connection: Connection, copyingTo spool: Spool?) {
        self.spool = spool
        self.copy = spool == nil ? nil : .inMemory([])
        guard request.method == .post else {
            self.contentLength = 0
            return
        }

        self.contentLength = request.headers[.contentLength].flatMap { Int($0) }
        self.source = request.body.makeAsyncIterator()
        if request.headers.contains(.expect) {
            connection.inviteBody()
        }
    }

    /// Whether there is a copy of all that has been received.
    var isRepeatable: Bool { copy != nil }

    /// What `next` has not returned yet.
    var remainder: CurlRequest.Remainder {
        let isAtEnd = source == nil && position == receivedBytes
        if isAtEnd { return .nothing }

        guard let contentLength else { return .unknown }
        return .bytes(contentLength - position)
    }

    /// Makes `next` start over with the copy, and then go on with what the caller has not sent yet.
    func rewind() {
        precondition(isRepeatable, "an upload without a copy cannot be repeated")
        position = 0
    }

    /// Returns the next chunk, or nil if the caller has broken off or the copy cannot be read.
    func next() async -> [UInt8]? {
        do {
            let chunk: [UInt8]
            if let copy, position < receivedBytes {
                chunk = try await replayChunk(from: copy)
            } else {
                chunk = try await receiveChunk()
                await addToCopy(chunk)
            }
            position += chunk.count
            return chunk
        } catch {
            return nil
        }
    }

    // MARK: Receiving

    /// Gathers the caller's buffers into one chunk, because each chunk costs a trip to libcurl's thread.
    private func receiveChunk() async throws -> [UInt8] {
        let deadline = ContinuousClock.now + Self.maxTimeToFillChunk
        var chunk: [UInt8] = []
        // The last buffer may take the chunk well beyond its size.
        chunk.reserveCapacity(min(contentLength ?? 0, CurlStream.chunkSize * 2))

        while needsMore(chunk, before: deadline) {
            guard let buffer = try await source?.next(isolation: #isolation) else {
                source = nil
                break
            }
            chunk.append(contentsOf: buffer.readableBytesView)
        }
        receivedBytes += chunk.count
        return chunk
    }

    private func needsMore(_ chunk: [UInt8], before deadline: ContinuousClock.Instant) -> Bool {
        // One more read finds the end of the body, so that `remainder` can say that this chunk is the last.
        let hasLastByte = receivedBytes + chunk.count == contentLength
        // A small body must come in one chunk however slow it is, so that keys can be removed from it.
        let mayBeSmallBody = receivedBytes == 0 && chunk.count <= RequestParameters.maxBodyBytes
        if chunk.isEmpty || hasLastByte || mayBeSmallBody { return true }

        return chunk.count < CurlStream.chunkSize && .now < deadline
    }

    // MARK: The copy

    /// Gives the copy up if the chunk does not fit; that frees its room at once, though the call may go on for minutes.
    private func addToCopy(_ chunk: [UInt8]) async {
        guard let copy, let spool else { return }
        let bodyBytes = contentLength ?? receivedBytes
        guard bodyBytes <= Self.maxCopyBytes else {
            self.copy = nil
            return
        }

        do {
            switch copy {
            case .inMemory(let bytes) where bodyBytes <= Self.maxMemoryBytes:
                self.copy = .inMemory(bytes + chunk)
            case .inMemory(let bytes):
                let file = try await Spool.File(in: spool)
                try await file.append(bytes + chunk)
                self.copy = .onDisk(file)
            case .onDisk(let file):
                try await file.append(chunk)
            }
        } catch {
            self.copy = nil
            // A cancelled call fails here too, and that says nothing about the disk.
            if !Task.isCancelled {
                spoolWarning = error
            }
        }
    }

    private func replayChunk(from copy: Copy) async throws -> [UInt8] {
        switch copy {
        case .inMemory(let bytes):
            return Array(bytes.dropFirst(position))
        case .onDisk(let file):
            let count = min(CurlStream.chunkSize, receivedBytes - position)
            return try await file.read(count, at: position)
        }
    }
}
