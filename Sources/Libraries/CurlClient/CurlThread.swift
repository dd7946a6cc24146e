import Basics
import CCurl
import Glibc
import Synchronization

/// A thread that owns a libcurl multi handle and serves as a `CurlClient`'s executor.
///
/// The thread alternates between the actor's jobs and libcurl, and sleeps in libcurl's `poll`. A job therefore never
/// runs inside one of libcurl's callbacks, and can safely add, pause and remove handles.
@safe final class CurlThread: SerialExecutor {
    /// The result of a finished transfer.
    struct Completion {
        let id: EasyHandle.ID
        let code: CURLcode
    }

    private struct State {
        var jobs: [UnownedJob] = []
        /// Whether the next job has to wake the thread.
        ///
        /// Waking takes system calls, so it is only done when needed.
        var isSleeping = false
        var isStopped = false
    }

    private static let maxSleep = Duration.seconds(60)
    /// The value of `POLLRDHUP`, which Swift does not import.
    private static let peerClosedEvent: Int16 = 0x2000

    // SAFETY: The multi handle lives as long as this object. Only this thread uses it, apart from `curl_multi_wakeup`,
    // which libcurl allows on any thread, and `deinit`, which runs after the thread has ended.
    nonisolated(unsafe) private let multi: OpaquePointer
    private let state = Mutex(State())
    private let threadID = Atomic<pthread_t>(0)
    /// Every descriptor that libcurl has used as a socket.
    ///
    /// Some of them may have been closed or reused since.
    private let sockets = Mutex<Set<CInt>>([])

    /// - Parameter maxConnections: The maximum number of connections, including idle ones.
    init(maxConnections: Int) {
        unsafe multi = ccurl_multi_init(maxConnections)
    }

    deinit {
        unsafe curl_multi_cleanup(multi)
    }

    // MARK: The loop

    /// Starts the thread.
    ///
    /// `performRound` drives libcurl, and may return a time by which it must be called again.
    func start(performRound: @escaping @Sendable () -> ContinuousClock.Instant?) {
        let isStarted = startThread { self.run(performRound) }
        guard isStarted else { fatalError("cannot start a thread; check the limit on processes") }
    }

    func stop() {
        state.withLock { $0.isStopped = true }
        wake()
    }

    private func run(_ performRound: () -> ContinuousClock.Instant?) {
        ccurl_prepare_thread()
        threadID.store(pthread_self(), ordering: .relaxed)

        while !state.withLock({ $0.isStopped }) {
            runJobs()
            let nextRound = performRound()
            // Run the tasks that this pass has resumed. If one of them adds or unpauses a transfer, libcurl ends the
            // sleep early by itself, and the next pass computes a new deadline. Otherwise they can only end a
            // transfer, which never makes a deadline earlier.
            runJobs()
            sleep(until: nextRound)
        }
    }

    private func runJobs() {
        let jobs = state.withLock { state in
            let jobs = state.jobs
            state.jobs = []
            return jobs
        }
        for job in jobs {
            // SAFETY: Each job is taken from the queue once, and runs on the executor that it was given to.
            unsafe job.runSynchronously(on: asUnownedSerialExecutor())
        }
    }

    /// Sleeps until a job arrives, libcurl has something to do, or the deadline passes.
    private func sleep(until deadline: ContinuousClock.Instant?) {
        let maySleep = state.withLock { state in
            state.isSleeping = state.jobs.isEmpty
            return state.isSleeping
        }
        guard maySleep else { return }

        let timeLeft = deadline.map { ($0 - .now).atLeastZero } ?? Self.maxSleep
        let timeout = min(timeLeft, Self.maxSleep)
        let roundedUpMilliseconds = CInt(clamping: timeout.milliseconds + 1)
        if unsafe curl_multi_poll(multi, nil, 0, roundedUpMilliseconds, nil) != CURLM_OK {
            // Do not spin while `poll` fails.
            usleep(1000)
        }
        state.withLock { $0.isSleeping = false }
    }

    /// Ends the current sleep, or the next one if the thread is not asleep yet.
    private func wake() {
        unsafe curl_multi_wakeup(multi)
    }

    // MARK: SerialExecutor

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)

        // SAFETY: The runtime calls us without holding a reference. Once the job is in the queue it may run, and
        // release the actor and with it this object. So we hold a reference of our own until we are done.
        let reference = unsafe Unmanaged.passRetained(self)
        defer { unsafe reference.release() }

        let wasSleeping = state.withLock { state in
            let wasSleeping = state.isSleeping
            state.isSleeping = false
            state.jobs.append(job)
            return wasSleeping
        }
        if wasSleeping {
            wake()
        }
    }

    func isIsolatingCurrentContext() -> Bool? {
        threadID.load(ordering: .relaxed) == pthread_self()
    }

    func checkIsolated() {
        precondition(isIsolatingCurrentContext() == true, "not on libcurl's thread")
    }

    // MARK: The multi handle, for use on this thread only

    /// Hands a transfer to libcurl.
    ///
    /// The caller must keep the handle alive until it has called `remove`.
    func add(_ handle: EasyHandle) throws(CurlError) {
        guard unsafe curl_multi_add_handle(multi, handle.pointer) == CURLM_OK else { throw CurlError.outOfMemory }
    }

    func remove(_ handle: EasyHandle) {
        unsafe curl_multi_remove_handle(multi, handle.pointer)
    }

    /// Performs any pending I/O without blocking.
    ///
    /// libcurl invokes the transfer callbacks during this call.
    func perform() {
        var runningCount: CInt = 0
        unsafe curl_multi_perform(multi, &runningCount)
    }

    func nextCompletion() -> Completion? {
        var remainingCount: CInt = 0
        // SAFETY: The message is copied immediately, because removing its handle frees it.
        guard let message = unsafe curl_multi_info_read(multi, &remainingCount)?.pointee else { return nil }
        return unsafe Completion(id: Int(bitPattern: message.easy_handle), code: message.data.result)
    }

    // MARK: Keep-alive connections

    func track(socket: CInt) {
        sockets.withLock { _ = $0.insert(socket) }
    }

    /// Whether the server has closed a connection.
    ///
    /// Because libcurl tells us only the connection's port, we have to search for its socket.
    func hasPeerClosed(localPort: CInt) -> Bool {
        var entries = sockets.withLock { sockets in
            sockets.map { pollfd(fd: $0, events: Self.peerClosedEvent, revents: 0) }
        }
        // SAFETY: The count matches the array, and polling a closed or reused descriptor is harmless.
        unsafe poll(&entries, nfds_t(entries.count), 0)

        return entries.contains { entry in
            let isClosed = entry.revents & Self.peerClosedEvent != 0
            return isClosed && ccurl_local_port(entry.fd) == localPort
        }
    }
}
