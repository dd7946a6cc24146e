import Basics
import FoundationEssentials
import NIOCore
import NIOEmbedded
import NIOHTTP1
import Synchronization

/// Reuses the bytes that NIO's encoder has produced for an identical response in the same second.
///
/// A response is looked up by its content, so there is nothing to invalidate when a token or a key changes.
final class ResponseCache: Sendable {
    private struct Entry {
        let response: JSONResponse
        let closesConnection: Bool
        let bytes: ByteBuffer
    }

    private struct State {
        /// In Unix time.
        ///
        /// The `Date` header changes with it.
        var second = 0
        var entries: [Entry] = []
    }

    /// Few enough to search one by one.
    ///
    /// The busiest apps are the likeliest to get an entry.
    private static let maxEntries = 8

    private let standardHeaders: StandardHeaders
    private let state = Mutex(State())

    init(standardHeaders: StandardHeaders) {
        self.standardHeaders = standardHeaders
    }

    /// Returns the response's head and body, or nil if the cache has no room for it.
    func bytes(of response: JSONResponse, closesConnection: Bool) -> ByteBuffer? {
        let second = Date.now.unixSeconds
        return state.withLock { state in
            if state.second != second {
                state = State(second: second)
            }
            for entry in state.entries where entry.closesConnection == closesConnection && entry.response == response {
                return entry.bytes
            }

            guard state.entries.count < Self.maxEntries else { return nil }
            guard let bytes = try? encode(response, closesConnection: closesConnection) else { return nil }
            state.entries.append(Entry(response: response, closesConnection: closesConnection, bytes: bytes))
            return bytes
        }
    }

    private func encode(_ response: JSONResponse, closesConnection: Bool) throws -> ByteBuffer? {
        var (head, body) = response.encodedParts()
        standardHeaders.add(to: &head.headers, closesConnection: closesConnection)

        let encoder = EmbeddedChannel(handler: HTTPResponseEncoder())
        defer { _ = try? encoder.finish() }
        try encoder.writeOutbound(HTTPServerResponsePart.head(head))
        var bytes = try encoder.readOutbound(as: ByteBuffer.self)
        bytes?.writeBuffer(&body)
        return bytes
    }
}
