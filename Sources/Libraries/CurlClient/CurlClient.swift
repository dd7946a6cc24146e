import Basics
import CCurl
import Glibc
import Synchronization

/// An HTTP/1.1 client that sends each request at most once, and never after its deadline.
///
/// It always verifies certificates, and ignores redirects, cookies, `.netrc` and proxies in the environment. Each client
/// runs libcurl on a thread of its own, which is also the actor's executor.
package actor CurlClient {
    /// For requests that need neither kept connections nor a thread to themselves.
    package static let shared = CurlClient()

    private let thread: CurlThread
    private let limit: Int
    private let keepsConnections: Bool
    /// By the address of their easy handle, until their `CurlStream` is released.
    private var transfers: [Int: Transfer] = [:]
    private var hosts: [String: (addresses: [String], expiry: ContinuousClock.Instant)] = [:]

    /// Starts a client that refuses requests beyond `limit` in flight.
    ///
    /// A kept connection can die unnoticed and leave a request's outcome unknown, so never keep them for rotating calls.
    package init(limit: Int = 1024, keepsConnections: Bool = false) {
        (self.limit, self.keepsConnections, thread) = (limit, keepsConnections, CurlThread(connections: limit))
        thread.start { [weak self] in self?.assumeIsolated { $0.perform() } }
    }

    // Any earlier, and a late job would find its executor gone.
    deinit { thread.end() }

    package nonisolated var unownedExecutor: UnownedSerialExecutor { unsafe thread.asUnownedSerialExecutor() }

    /// Returns the response if all of it arrives within `timeout`.
    package nonisolated func send(_ request: CurlRequest, timeout: Duration) async throws(CurlError) -> CurlResponse {
        try await send(request, before: .now + timeout)
    }

    /// Returns the response if all of it arrives before `deadline`; cancelling the task ends the request at once.
    package func send(
        _ request: CurlRequest,
        before deadline: ContinuousClock.Instant
    ) async throws(CurlError) -> CurlResponse {
        try await open(request, before: deadline).readAll(limit: request.responseLimit)
    }

    /// Returns once the request has begun to leave; an error here means that nothing was sent.
    package func open(
        _ request: CurlRequest,
        before deadline: ContinuousClock.Instant
    ) async throws(CurlError) -> CurlStream {
        let addresses = await addresses(for: request, before: deadline)
        guard !Task.isCancelled else { throw CurlError(.cancelled, "cancelled") }
        guard transfers.count < limit || transfers.values.count(where: { !$0.hasEnded }) < limit else {
            throw CurlError(.busy, "\(limit) requests are already in flight")
        }
        let transfer = try Transfer(request, deadline: deadline, on: thread)
        try transfer.start(addresses: addresses, keepsConnection: keepsConnections)
        transfers[transfer.id] = transfer
        let stream = CurlStream(client: self, id: transfer.id)
        await wait(for: stream) { $0.wasSent }
        if transfer.error == Transfer.staleConnection { return try await open(request, before: deadline) }
        if let error = transfer.error, !error.wasSent { throw error }
        return stream
    }

    /// Resolves the host ourselves, because libcurl forgets an answer that comes after its timeout.
    private func addresses(for request: CurlRequest, before deadline: ContinuousClock.Instant) async -> [String] {
        let address = request.url.address
        guard request.proxy == nil, IPAddress(address.host) == nil, !address.isLoopback else { return [] }
        let timeout = min(request.connectTimeout / 2, deadline - .now)
        // A kept connection should not wait for DNS, so only one request in ten seconds does.
        if keepsConnections, let known = hosts[address.host], .now < known.expiry { return known.addresses }
        hosts[address.host]?.expiry = .now + .seconds(10)
        let found = try? await HostNames.shared.addresses(of: address.host, within: timeout).filter {
            IPAddress($0) != nil
        }
        if keepsConnections, let found { hosts[address.host] = (found, .now + .seconds(10)) }
        return found ?? []
    }

    fileprivate func write(_ bytes: [UInt8], isLast: Bool, to stream: CurlStream) async -> Bool {
        await wait(for: stream) { $0.unsent.isEmpty || $0.isFull }
        return self[stream].enqueue(bytes, isLast: isLast)
    }

    fileprivate func read(_ stream: CurlStream, atLeast count: Int) async throws(CurlError) -> CurlResponse {
        self[stream].receive(upTo: max(count, CurlStream.chunkSize))
        await wait(for: stream) { $0.response.body.count >= count }
        return try self[stream].takeResponse()
    }

    fileprivate func release(_ id: Int) { transfers.removeValue(forKey: id)?.cancel() }

    private func cancel(_ stream: CurlStream) { self[stream].cancel() }

    private subscript(stream: CurlStream) -> Transfer { transfers[stream.id]! }

    /// Waits until the condition holds or the transfer ends.
    private func wait(for stream: CurlStream, until condition: @escaping (Transfer) -> Bool) async {
        guard !self[stream].hasEnded, !condition(self[stream]) else { return }
        await withTaskCancellationHandler {
            // Without `self` in it, this closure would run outside the actor.
            await withCheckedContinuation {
                self.preconditionIsolated()
                self[stream].waiter = (condition, $0)
            }
        } onCancel: {
            Task { await self.cancel(stream) }
        }
    }

    /// Lets libcurl move bytes, then wakes the tasks that can continue.
    /// - Returns: when to call it again, if a timeout of our own needs that; libcurl's are coarse.
    private func perform() -> ContinuousClock.Instant? {
        var count: Int32 = 0
        unsafe curl_multi_perform(thread.multi, &count)
        let now = ContinuousClock.now
        for transfer in transfers.values { transfer.roundEnded(at: now) }
        while let message = unsafe curl_multi_info_read(thread.multi, &count)?.pointee {
            unsafe transfers[Int(bitPattern: message.easy_handle)]?.finish(message.data.result)
        }
        return transfers.values.lazy.compactMap(\.idleDeadline).min()
    }
}

/// A request in flight, for one task: write the rest of its body, then read; releasing it cancels the request.
package final class CurlStream: Sendable {
    /// How far the server may get ahead of the reader, in bytes; also a good size to write.
    package static let chunkSize = 64 << 10

    private let client: CurlClient
    fileprivate let id: Int

    fileprivate init(client: CurlClient, id: Int) { (self.client, self.id) = (client, id) }

    deinit { Task { [client, id] in await client.release(id) } }

    /// Waits until the previous bytes have left, then queues these; false if it is time to `read` instead.
    package func write(_ bytes: [UInt8], isLast: Bool) async -> Bool {
        await client.write(bytes, isLast: isLast, to: self)
    }

    /// The head and the next part of the body, which is shorter than `count` only at the end.
    package func read(atLeast count: Int = 1) async throws(CurlError) -> CurlResponse {
        try await client.read(self, atLeast: count)
    }

    package func readAll(limit: Int) async throws(CurlError) -> CurlResponse {
        let response = try await read(atLeast: limit + 1)
        guard response.body.count > limit else { return response }
        throw CurlError(.tooLarge, "the response is larger than \(limit) bytes", wasSent: true)
    }
}

/// Owns the multi handle, and loops: run the actor's jobs, let libcurl work, sleep until something happens.
///
/// Jobs never run inside libcurl's callbacks, so they are free to add, pause and remove handles.
@safe final class CurlThread: SerialExecutor {
    /// Other threads may only pass it to `curl_multi_wakeup`.
    nonisolated(unsafe) let multi: OpaquePointer
    /// Every descriptor that libcurl has had as a socket; some are closed or reused by now.
    let sockets = Mutex<Set<CInt>>([])
    private let state = Mutex((jobs: [UnownedJob](), isEnding: false))
    private let identity = Atomic<pthread_t>(0)

    init(connections: Int) { unsafe multi = ccurl_multi_init(connections) }

    deinit { unsafe curl_multi_cleanup(multi) }

    /// Starts the loop; `perform` may return the latest time at which it wants to run again.
    func start(perform: @escaping @Sendable () -> ContinuousClock.Instant?) {
        let isStarted = startThread { [self] in
            ccurl_prepare_thread()
            identity.store(pthread_self(), ordering: .relaxed)
            while let jobs = state.withLock({ $0.isEnding ? nil : exchange(&$0.jobs, with: []) }) {
                for job in jobs { unsafe job.runSynchronously(on: asUnownedSerialExecutor()) }
                let sleep = perform().map { max($0 - .now, .zero) } ?? .seconds(60)
                if unsafe curl_multi_poll(multi, nil, 0, CInt(clamping: sleep.milliseconds + 1), nil) != CURLM_OK {
                    usleep(1000)
                }
            }
        }
        if !isStarted { fatalError("cannot start a thread; check the limit on processes") }
    }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        // Our caller holds no reference, and once the job has run the actor may be gone.
        let reference = unsafe Unmanaged.passRetained(self)
        let isFirst = state.withLock {
            $0.jobs.append(job)
            return $0.jobs.count == 1
        }
        if isFirst { unsafe curl_multi_wakeup(multi) }
        unsafe reference.release()
    }

    func end() {
        state.withLock { $0.isEnding = true }
        unsafe curl_multi_wakeup(multi)
    }

    /// Whether the server has hung up on this connection; libcurl tells us only its port.
    func hasPeerClosed(localPort: CInt) -> Bool {
        let hangUp: Int16 = 0x2000  // POLLRDHUP, which glibc hides from Swift.
        var polled = sockets.withLock { $0.map { pollfd(fd: $0, events: hangUp, revents: 0) } }
        unsafe poll(&polled, nfds_t(polled.count), 0)
        return polled.contains { $0.revents & hangUp != 0 && ccurl_local_port($0.fd) == localPort }
    }

    func isIsolatingCurrentContext() -> Bool? { identity.load(ordering: .relaxed) == pthread_self() }
    func checkIsolated() { precondition(isIsolatingCurrentContext() == true, "not on libcurl's thread") }
}
