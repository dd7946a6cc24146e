import Synchronization

/// A streaming HTTP request.
///
/// Use the stream from a single task. Finish writing the request body before reading the response.
///
/// Releasing the stream cancels the request.
package final class CurlStream: Sendable {
    /// The number of response bytes to buffer ahead of the reader.
    ///
    /// This is also a good chunk size for writes.
    package static let chunkSize = 64 << 10

    let transfer: Transfer
    private let client: CurlClient
    private let isFullyRead = Atomic(false)

    init(client: CurlClient, transfer: Transfer) {
        self.client = client
        self.transfer = transfer
    }

    deinit {
        // Avoid waking libcurl's thread in the common case, where there is nothing to cancel.
        if !isFullyRead.load(ordering: .relaxed) {
            Task { [client, transfer] in await client.cancel(transfer) }
        }
    }

    /// Waits for the previous write to be sent, then queues `bytes`.
    ///
    /// - Returns: false if the request has ended or the server is already responding, in which case you should `read`.
    package func write(_ bytes: [UInt8], isLast: Bool) async -> Bool {
        await client.write(bytes, isLast: isLast, to: transfer)
    }

    /// Returns the response head and the next body chunk.
    ///
    /// Every chunk except the last has at least `count` bytes.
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
