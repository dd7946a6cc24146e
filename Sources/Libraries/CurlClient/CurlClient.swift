package import Basics
import CCurl

/// An HTTP/1.1 client that never sends a request after its deadline, nor twice unless the request allows it.
///
/// It always verifies certificates, and ignores redirects, cookies, `.netrc` and proxies in the environment. Each
/// client runs libcurl on its own thread, which is also the actor's executor.
package actor CurlClient {
    private struct KnownHost {
        let addresses: [String]
        var expiry: ContinuousClock.Instant
    }

    /// A client for requests that need neither keep-alive connections nor a dedicated thread.
    package static let shared = CurlClient()

    /// How long a client with keep-alive connections caches the addresses of a host.
    private static let addressLifetime = Duration.seconds(10)
    /// Keeps a long connect timeout from slowing down every request while DNS is unavailable.
    private static let maxWaitForFreshAddresses = Duration.milliseconds(750)

    private let thread: CurlThread
    private let hostNames: HostNames
    private let maxInFlight: Int
    private let usesKeepAlive: Bool
    /// The transfers that libcurl is working on.
    ///
    /// Its callbacks do not retain them, so this table does.
    private var inFlight: [EasyHandle.ID: Transfer] = [:]
    /// When to look at all transfers: no later than any `Transfer.nextCheck`.
    private var nextCheck: ContinuousClock.Instant?
    private var knownHosts: [String: KnownHost] = [:]
    private var sessions = TLSSessions()
    /// The servers whose last response took longer than its request's `resendsAfter`, or never came.
    private var slowServers: Set<HostPort> = []

    /// Creates a client that allows up to `limit` concurrent requests and rejects the rest.
    ///
    /// It never has more than `limit` connections, including idle ones. A connection uses one file descriptor, or two
    /// while libcurl tries IPv6 and IPv4 at once, or while it is stalled.
    ///
    /// A keep-alive connection can drop silently, leaving the outcome of the next request unknown. If you cannot
    /// afford to lose a response, give the request a connection of its own, or set its `resendsAfter`.
    package init(limit: Int = 1024, usesKeepAlive: Bool = false, hostNames: HostNames = .shared) {
        self.hostNames = hostNames
        self.maxInFlight = limit
        self.usesKeepAlive = usesKeepAlive
        self.thread = CurlThread(maxConnections: limit)
        thread.start { [weak self] in
            self?.assumeIsolated { $0.finishRound() }
        }
    }

    deinit {
        // The thread must not stop earlier, because enqueuing a job on a stopped executor crashes the process.
        thread.stop()
    }

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        // SAFETY: The actor holds its executor for as long as it lives.
        unsafe thread.asUnownedSerialExecutor()
    }

    /// Sends a request and waits up to `timeout` for the complete response.
    ///
    /// Cancelling the task aborts the request immediately.
    package nonisolated func send(_ request: CurlRequest, timeout: Duration) async throws(CurlError) -> CurlResponse {
        try await send(request, before: .now + timeout)
    }

    /// Sends a request and waits until `deadline` for the complete response.
    ///
    /// Cancelling the task aborts the request immediately.
    package func send(
        _ request: CurlRequest,
        before deadline: ContinuousClock.Instant
    ) async throws(CurlError) -> CurlResponse {
        if let limit = request.resendsAfter {
            return try await send(request, resendingAfter: limit, before: deadline)
        }
        let stream = try await open(request, before: deadline)
        return try await stream.readAll(limit: request.responseLimit)
    }

    /// Combines `open` with the first `read`, which saves a hop to libcurl's thread and one back.
    ///
    /// The request must not have a `remainder`. Unlike the plain `open`, this can throw after sending.
    package func open(
        _ request: CurlRequest,
        before deadline: ContinuousClock.Instant,
        readingAtLeast count: Int
    ) async throws(CurlError) -> (response: CurlResponse, rest: CurlStream) {
        let stream = try await open(request, before: deadline)
        return (try await stream.read(atLeast: count), stream)
    }

    /// Starts a request, and returns a stream once sending has begun.
    ///
    /// If this throws, nothing was sent. The deadline applies to the whole exchange, including later writes to and
    /// reads from the stream.
    package func open(
        _ request: CurlRequest,
        before deadline: ContinuousClock.Instant
    ) async throws(CurlError) -> CurlStream {
        let addresses = try await addresses(for: request, before: deadline)
        guard !Task.isCancelled else { throw CurlError.cancelled }
        guard inFlight.count < maxInFlight else {
            throw CurlError(.busy, "\(maxInFlight) requests are already in flight")
        }

        if sessions.hasExpired {
            sessions = TLSSessions()
        }

        let transfer = try Transfer(request, deadline: deadline, on: thread)
        try transfer.start(addresses: addresses, keepsConnection: usesKeepAlive, sessions: sessions)
        inFlight[transfer.id] = transfer
        await wait(for: .sendingStarted, on: transfer)

        if transfer.error == CurlError.staleConnection {
            // The retries are bounded, because each attempt discards one stale connection.
            return try await open(request, before: deadline)
        }
        if let error = transfer.error, !error.wasSent {
            throw error
        }
        return CurlStream(client: self, transfer: transfer)
    }

    /// Resolves the host of the server or the proxy, or returns an empty list if no lookup is needed.
    ///
    /// We do not use libcurl's resolver, because it discards an answer that arrives after its timeout. It also uses a
    /// thread and three descriptors per request, and holds them until DNS responds, even after the request has ended.
    private func addresses(
        for request: CurlRequest,
        before deadline: ContinuousClock.Instant
    ) async throws(CurlError) -> [String] {
        let firstHop = request.firstHop
        let host = firstHop.host
        guard IPAddress(host) == nil, !firstHop.isLoopback else { return [] }

        // A request on a keep-alive connection should not wait for DNS. So when the addresses expire, only this request
        // looks them up, and the others keep using the old ones in the meantime.
        if request.usesCaches, let known = knownHosts[host], .now < known.expiry {
            return known.addresses
        }
        knownHosts[host]?.expiry = .now + Self.addressLifetime

        // If DNS is slow, fall back to the cached result. If nothing is cached, keep waiting.
        let firstWait = min(request.connectTimeout / 2, Self.maxWaitForFreshAddresses)
        var response = (try? await lookUp(host, within: min(firstWait, deadline - .now))) ?? []
        if response.isEmpty {
            response = try await lookUp(host, within: min(request.connectTimeout - firstWait, deadline - .now))
        }

        // libcurl does not accept an IPv6 address with a zone.
        let addresses = response.filter { IPAddress($0) != nil }
        if usesKeepAlive {
            knownHosts[host] = KnownHost(addresses: addresses, expiry: .now + Self.addressLifetime)
        }
        return addresses
    }

    private func lookUp(_ host: String, within timeout: Duration) async throws(CurlError) -> [String] {
        do {
            return try await hostNames.addresses(of: host, within: timeout)
        } catch {
            throw Task.isCancelled ? .cancelled : CurlError(.name, "cannot resolve \(host): \(error.reason)")
        }
    }

    // MARK: Resending

    /// Sends a request, and repeats it once if its keep-alive connection seems to be dead.
    ///
    /// A slow server looks just like a dead connection, and would get every request twice. So its requests use new
    /// connections, which need no resending, until one of them gets a quick response.
    private func send(
        _ request: CurlRequest,
        resendingAfter limit: Duration,
        before deadline: ContinuousClock.Instant
    ) async throws(CurlError) -> CurlResponse {
        let server = request.url.address
        var unshared = request
        unshared.sharesConnection = false

        let stream = try await open(slowServers.contains(server) ? unshared : request, before: deadline)
        let sentAt = ContinuousClock.now
        if await needsResending(stream.transfer) {
            slowServers.insert(server)
            // The other idle connections may have died together with this one.
            return try await race(stream, against: unshared, before: deadline).get()
        }

        do {
            let response = try await stream.readAll(limit: request.responseLimit)
            if .now - sentAt < limit {
                slowServers.remove(server)
            } else {
                slowServers.insert(server)
            }
            return response
        } catch {
            if error.cause == .deadline {
                slowServers.insert(server)
            }
            throw error
        }
    }

    /// Waits until the transfer has ended or is overdue, and returns whether its connection seems to be dead.
    private func needsResending(_ transfer: Transfer) async -> Bool {
        guard transfer.isConnectionReused else { return false }
        await wait(for: .resendDue, on: transfer)
        return !transfer.hasEnded || transfer.error?.cause == .response
    }

    /// Sends `request`, and returns its result unless `stream` gets a response first.
    ///
    /// The first attempt stays open, because a slow server may have too little time left for the second.
    private func race(
        _ stream: CurlStream,
        against request: CurlRequest,
        before deadline: ContinuousClock.Instant
    ) async -> Result<CurlResponse, CurlError> {
        await withTaskGroup(of: Result<CurlResponse, CurlError>?.self) { group in
            group.addTask {
                try? await .success(stream.readAll(limit: request.responseLimit))
            }
            group.addTask {
                do throws(CurlError) {
                    return .success(try await self.send(request, before: deadline))
                } catch {
                    return .failure(error)
                }
            }
            defer { group.cancelAll() }

            for await case let result? in group {
                return result
            }
            preconditionFailure("the second attempt always has a result")
        }
    }

    // MARK: For CurlStream

    func write(_ bytes: [UInt8], isLast: Bool, to transfer: Transfer) async -> Bool {
        await wait(for: .readyToWrite, on: transfer)
        return transfer.enqueue(bytes, isLast: isLast)
    }

    func read(from transfer: Transfer, atLeast count: Int) async throws(CurlError) -> CurlResponse {
        transfer.receive(upTo: max(count, CurlStream.chunkSize))
        await wait(for: .bodyReceived(atLeast: count), on: transfer)
        return try transfer.takeResponse()
    }

    func cancel(_ transfer: Transfer) {
        transfer.cancel()
        inFlight[transfer.id] = nil
    }

    // MARK: Driving libcurl

    /// Waits until the transfer reaches `milestone` or ends.
    ///
    /// Cancelling the task ends the transfer.
    private func wait(for milestone: Transfer.Milestone, on transfer: Transfer) async {
        guard !transfer.hasEnded, !transfer.hasReached(milestone) else { return }

        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                // Capture `self` so that this closure is isolated to the actor.
                self.preconditionIsolated()

                // Check again, because the event loop may have run while the task was suspended.
                if transfer.hasEnded || transfer.hasReached(milestone) {
                    continuation.resume()
                } else {
                    transfer.waiter = Transfer.Waiter(milestone: milestone, continuation: continuation)
                }
            }
        } onCancel: {
            Task { await self.cancel(transfer) }
        }
    }

    /// Ends the transfers that are done or have timed out, and resumes the tasks that can continue.
    ///
    /// - Returns: When the next timeout is due. We track timeouts ourselves, because libcurl's are coarse and
    ///   can get lost.
    private func finishRound() -> ContinuousClock.Instant? {
        var due: Set<EasyHandle.ID> = []
        if let nextCheck, nextCheck <= .now {
            self.nextCheck = nil
            due = Set(inFlight.keys)
            if inFlight.values.contains(where: { !$0.wasSent }) {
                thread.visitAll()
            }
        }

        let now = ContinuousClock.now
        for id in thread.takeChanged().union(due) {
            guard let transfer = inFlight[id] else { continue }
            transfer.roundEnded(at: now)
            if transfer.hasEnded {
                inFlight[id] = nil
            } else {
                scheduleCheck(by: transfer.nextCheck)
            }
        }
        while let completion = thread.nextCompletion() {
            inFlight.removeValue(forKey: completion.id)?.finish(completion.code)
        }
        return nextCheck
    }

    private func scheduleCheck(by deadline: ContinuousClock.Instant) {
        if let nextCheck, nextCheck <= deadline { return }
        nextCheck = deadline
    }
}
