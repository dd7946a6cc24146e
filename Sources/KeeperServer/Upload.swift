import FoundationEssentials
import Glibc
import HummingbirdCore
import NIOCore
import NIOPosix
import WeChatClient

/// A request's body on its way to WeChat, with a copy so that the call can be repeated.
///
/// The copy is in memory up to 256 KB and in an unlinked file beyond that. A body that is too large, or that the disk
/// does not take, still goes through, but only once.
final class Upload {
    /// Not `/tmp`, which is often memory.
    static let folder = ProcessInfo.processInfo.environment["TMPDIR"] ?? "/var/tmp"
    /// WeChat's largest file, and room for the multipart framing.
    private static let repeatLimit = (20 << 20) + (64 << 10)
    private static let memoryLimit = 256 << 10

    private(set) var hasDiskFailed = false
    private let length: Int?
    /// Nil once the caller has sent everything.
    private var source: RequestBody.AsyncIterator?
    private var memory: [UInt8] = []
    private var file: CInt?
    private var received = 0
    private var position = 0

    init(_ body: RequestBody, length: Int?) { (source, self.length) = (body.makeAsyncIterator(), length) }

    deinit { if let file { NIOThreadPool.singleton.submit { _ in close(file) } } }

    var isRepeatable: Bool { length ?? received <= Self.repeatLimit && !hasDiskFailed }
    /// What `next` has not returned yet.
    var remainder: CurlRequest.Remainder {
        source == nil && position == received ? .nothing : length.map { .bytes($0 - position) } ?? .unknown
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
        if isRepeatable { try await keep(chunk) }
        return chunk
    }

    private func keep(_ chunk: [UInt8]) async throws {
        guard length ?? received > Self.memoryLimit else { return memory += chunk }
        let bytes = memory.isEmpty ? chunk : exchange(&memory, with: []) + chunk
        (file, hasDiskFailed) = try await NIOThreadPool.singleton.runIfActive { [file] in
            guard let file = file ?? Self.makeFile() else { return (nil, true) }
            return (file, unsafe write(file, bytes, bytes.count) != bytes.count)
        }
    }

    private func replay() async throws -> [UInt8] {
        guard let file else { return memory }
        return try await NIOThreadPool.singleton.runIfActive { [position, received] in
            var bytes = [UInt8](repeating: 0, count: min(CurlStream.chunkSize, received - position))
            guard unsafe pread(file, &bytes, bytes.count, position) == bytes.count else {
                throw IOError(errnoCode: errno, reason: "pread")
            }
            return bytes
        }
    }

    private static func makeFile() -> CInt? {
        var path = Array("\(folder)/wxkeeper-XXXXXX".utf8CString)
        let file = unsafe mkstemp(&path)
        guard file >= 0 else { return nil }
        unsafe unlink(path)
        return file
    }
}
