import Synchronization

/// A request in flight, for one task to use: first write the rest of its body, then read the response.
///
/// Releasing the stream cancels the request.
package final class CurlStream: Sendable {
    /// How far the server may get ahead of the reader, in bytes.
    ///
    /// It is also a good size to write.
    package static let chunkSize = 64 << 10

    private let client: CurlClient
    private let transfer: Transfer
    private let isFullyRead = Atomic(false)

    init(client: CurlClient, transfer: Transfer) {
        self.client = client
        self.transfer = transfer
    }

    deinit {
        // Usually there is nothing left to cancel, and libcurl's thread need not be woken.
        if !isFullyRead.load(ordering: .relaxed) {
            Task { [client, transfer] in await client.cancel(transfer) }
        }
    }

    /// Waits until the previous bytes have been sent, and then queues these.
    ///
    /// - Returns: false if the request has ended or the server is already responding, in which case you should `read`.
    package func write(_ bytes: [UInt8], isLast: Bool) async -> Bool {
        await client.write(bytes, isLast: isLast, to: transfer)
    }

    /// Returns the head and the next part of the body, which is shorter than `count` bytes only at the end.
    package func read(atLeast count: Int = 1) async throws(CurlError) -> CurlResponse {
        let response = try await client.read(from: transfer, atLeast: count)
        isFullyRead.store(response.isComplete, ordering: .relaxed)
        return response
    }

    /// Returns the head and the rest of the body, or throws if that is longer than `limit` bytes.
    package func readAll(limit: Int) async throws(CurlError) -> CurlResponse {
        let response = try await read(atLeast: limit + 1)
        guard response.body.count <= limit else {
            throw CurlError(.tooLarge, "the response is larger than \(limit) bytes", wasSent: true)
        }
        return response
    }
}
