import Basics
import CCurl

/// The state of a single libcurl request, including its buffers and outcome.
///
/// The transfer is updated by libcurl's callbacks. After each round in which it has changed, the client resumes the
/// task that is waiting for it.
///
/// SAFETY: A `CurlStream` carries the reference between threads, but only hands it back to its client. The transfer is
/// therefore only accessed on libcurl's thread. Only `deinit` may run elsewhere, after libcurl has released the handle.
final class Transfer: @unchecked Sendable {
    /// An event that a task can wait for.
    ///
    /// Waiters are also resumed when the transfer ends.
    enum Milestone {
        case sendingStarted
        /// The request's `resendsAfter` has passed on a reused connection.
        case resendDue
        /// libcurl has consumed everything that was written, or the response has to be read first.
        case readyToWrite
        case bodyReceived(atLeast: Int)
    }

    struct Waiter {
        let milestone: Milestone
        let continuation: CheckedContinuation<Void, Never>
    }

    /// How long to wait past the deadline before aborting the transfer ourselves.
    ///
    /// We prefer libcurl's own timeout, because its error says which step timed out.
    private static let deadlineGrace = Duration.milliseconds(100)
    /// How often libcurl has to visit a transfer that is still connecting.
    ///
    /// When version 7.88 gives up on an address, it sets no timer for trying the next (fixed in commit 01d8473b25).
    private static let connectCheckInterval = Duration.milliseconds(50)

    private let handle: EasyHandle
    private let thread: CurlThread
    private let request: CurlRequest
    private let deadline: ContinuousClock.Instant

    var waiter: Waiter?
    private(set) var hasEnded = false
    /// The reason the transfer failed, if it did.
    ///
    /// An error set by a callback takes precedence over libcurl's error code.
    private(set) var error: CurlError?
    /// Whether a callback has paused libcurl until the task writes more or reads what has arrived.
    private var isPaused = false
    /// When the server last read or sent bytes, or when we last unpaused the transfer.
    private var lastProgress = ContinuousClock.now
    /// Nil until a request with patience has been sent.
    private var link: LinkWatch?

    // The request.
    /// The sockets that libcurl has opened for this request, one for each address that it has tried.
    private var openedSockets: [CInt] = []
    /// The first address that libcurl was not allowed to connect to.
    private var blockedAddress: String?
    private var hasAllowedAddress = false
    /// Whether we have let libcurl begin to send.
    ///
    /// From then on, the server may have acted on the request.
    private(set) var wasSent = false
    /// When `Milestone.resendDue` is reached, or nil if it is not ahead.
    private var resendAt: ContinuousClock.Instant?
    /// Whether the request is known to have been sent before its deadline.
    private var wasSentInTime = false
    /// The part of the body that the task has written and libcurl has not consumed yet.
    private var unsent: ArraySlice<UInt8>
    private var expectsMoreBody: Bool

    // The response.
    private var head = HeadReader()
    /// Whether `response` has been filled in from `head`.
    private var hasHead = false
    /// The head, and the part of the body that the task has not read yet.
    private var response = CurlResponse()
    /// libcurl is paused while `response.body` holds this many bytes or more.
    private var bufferLimit = CurlStream.chunkSize
    /// The number of body bytes still expected, if known.
    private var remainingBytes: Int?
    /// Whether an early JSON response has arrived (see `CurlRequest.endsAtEarlyJSON`).
    private var hasEarlyJSON = false

    init(_ request: CurlRequest, deadline: ContinuousClock.Instant, on thread: CurlThread) throws(CurlError) {
        self.handle = try EasyHandle()
        self.thread = thread
        self.request = request
        self.deadline = deadline
        self.unsent = request.sendsBodyWithHead ? [] : request.body[...]
        self.expectsMoreBody = request.remainder != .nothing
    }

    var id: EasyHandle.ID { handle.id }

    /// The deadline for the next call to `roundEnded`, even if libcurl is idle.
    var nextCheck: ContinuousClock.Instant {
        guard wasSent else { return .now + Self.connectCheckInterval }
        return min(
            hardDeadline,
            idleDeadline ?? hardDeadline,
            link?.nextCheck ?? hardDeadline,
            resendAt ?? hardDeadline
        )
    }

    /// A fallback deadline in case libcurl's timer never fires.
    ///
    /// Version 7.88 drops a timer that is due less than a millisecond after another one has fired. If the server is
    /// silent, nothing else would wake the thread.
    private var hardDeadline: ContinuousClock.Instant { deadline + Self.deadlineGrace }

    /// When the idle timeout expires unless there is progress, or nil while we are not waiting for the server.
    private var idleDeadline: ContinuousClock.Instant? {
        let isWaitingForServer = wasSent && !isPaused && !hasEnded
        guard isWaitingForServer, let timeout = request.idleTimeout else { return nil }
        return lastProgress + timeout
    }

    /// Valid once sending has started.
    var isConnectionReused: Bool { openedSockets.isEmpty }
    private var isBufferFull: Bool { response.body.count >= bufferLimit }
    private var isSending: Bool { expectsMoreBody || !unsent.isEmpty }

    private var hasWholeBody: Bool {
        guard let remainingBytes else { return hasEarlyJSON }
        return remainingBytes <= 0
    }

    // MARK: Task operations

    /// Hands the request to libcurl.
    ///
    /// The caller must keep the transfer alive until it has ended.
    func start(addresses: [String], keepsConnection: Bool, sessions: TLSSessions) throws(CurlError) {
        let timeout = deadline - .now
        guard timeout > .zero else { throw CurlError.timedOutBeforeSending }

        try handle.configure(for: request, timeout: timeout, addresses: addresses, keepsConnection: keepsConnection)
        try setCallbacks()
        if request.url.isTLS, request.usesCaches {
            try handle.share(sessions)
        }
        try thread.add(handle)
        thread.markChanged(id)
    }

    func hasReached(_ milestone: Milestone) -> Bool {
        switch milestone {
        case .sendingStarted: wasSent
        case .resendDue: resendAt == nil
        case .readyToWrite: unsent.isEmpty || isBufferFull
        case .bodyReceived(let count): response.body.count >= count
        }
    }

    /// Queues the next part of the body, or returns false if the transfer has ended or still has unsent bytes.
    func enqueue(_ bytes: [UInt8], isLast: Bool) -> Bool {
        guard !hasEnded, unsent.isEmpty else { return false }
        unsent = bytes[...]
        expectsMoreBody = !isLast
        unpause()
        return true
    }

    /// Lets libcurl receive until `count` bytes of the body are buffered.
    func receive(upTo count: Int) {
        bufferLimit = count
        if !isBufferFull {
            unpause()
        }
    }

    /// Returns the head, and the part of the body that has arrived since the last call.
    func takeResponse() throws(CurlError) -> CurlResponse {
        if let error {
            throw error
        }
        let part = response
        response.body = []
        return part
    }

    func cancel() {
        end(with: CurlError.cancelled)
    }

    /// Resumes both sending and receiving.
    ///
    /// A callback that is still not ready pauses its own direction again.
    private func unpause() {
        guard isPaused, !hasEnded else { return }
        isPaused = false
        noteProgress()

        thread.resumeReading(for: id)
        let code = handle.unpause()
        if code != CURLE_OK {
            finish(code)
        }
    }

    // MARK: Progress and completion

    private func noteProgress() {
        lastProgress = .now
        thread.markChanged(id)
    }

    /// Ends the transfer if it is done, and resumes the waiting task.
    ///
    /// Neither is safe to do inside a libcurl callback.
    func roundEnded(at now: ContinuousClock.Instant) {
        // A body that fits into one write has been sent once libcurl has consumed it and returned. The end of a longer
        // body may still be in libcurl's buffer, so `mayHaveBeenSentLate` is only reliable for short requests.
        if wasSent, unsent.isEmpty, now < deadline {
            wasSentInTime = true
        }

        // `adoptHead` may reject the head. Outside a callback libcurl does not notice that, so we end the transfer.
        adoptHead()
        if head.hasEnded, let error {
            end(with: error)
        }

        if let idleDeadline, let timeout = request.idleTimeout, now >= idleDeadline {
            end(with: CurlError(.deadline, "no data for \(timeout.text)"))
        }

        if let resendAt, now >= resendAt {
            self.resendAt = nil
        }

        if let patience = request.patience, !hasEnded {
            checkLink(with: patience, at: now)
        }

        // A server that rejects an upload may respond early and stop reading, while libcurl would keep trying to send.
        if hasWholeBody, isSending {
            finish(CURLE_OK)
        }

        if now >= hardDeadline {
            finish(CURLE_OPERATION_TIMEDOUT)
        }

        if isPaused, isBufferFull {
            thread.suspendReading(for: id)
        }

        if let waiter, hasReached(waiter.milestone) {
            resumeWaiter()
        }
    }

    private func checkLink(with patience: Patience, at now: ContinuousClock.Instant) {
        link?.check(thread.socket(of: id), at: now)
        guard let link else {
            if !patience.allowsConnecting {
                end(with: .gaveUpConnecting)
            }
            return
        }
        if link.hasChangedSocket {
            // The transfer may end before the next check, and leave the changed timeout to another request.
            try? handle.set(CURLOPT_FORBID_REUSE, to: true)
        }
        if link.isStalled, link.isDead(at: now) || !patience.isWanted() {
            end(with: .gaveUpOnStall)
        }
    }

    /// Ends the transfer with libcurl's result, unless we have detected an error ourselves.
    func finish(_ code: CURLcode) {
        adoptHead()

        if let error {
            end(with: error)
        } else if !wasSent, handle.tunnelStatus >= 300 {
            end(with: .proxyRejected(status: handle.tunnelStatus))
        } else if let blockedAddress, !hasAllowedAddress {
            end(with: .blocked(blockedAddress))
        } else if code != CURLE_OK {
            end(with: CurlError(cause(of: code), describe(code)))
        } else if .now >= deadline {
            // libcurl's clock does not advance while the machine is suspended.
            end(with: CurlError(.deadline, "the response arrived after the deadline"))
        } else if !hasHead {
            // libcurl 7.88 reports success if the connection closes within the headers.
            end(with: CurlError(.response, "the response headers are incomplete"))
        } else {
            end(with: nil)
        }
    }

    /// Removes the transfer from libcurl and records its outcome.
    ///
    /// Calls after the first have no effect.
    private func end(with failure: CurlError?) {
        guard !hasEnded else { return }
        if link.take() != nil, failure != nil, let socket = thread.socket(of: id) {
            ccurl_reset_on_close(socket)
        }
        thread.remove(handle)
        handle.stopSharing()
        hasEnded = true

        response.isComplete = failure == nil
        error = failure
        error?.wasSent = wasSent && !isProxyLoginRejected
        error?.mayHaveBeenSentLate = wasSent && !wasSentInTime && .now >= deadline
        resumeWaiter()
    }

    private func resumeWaiter() {
        waiter?.continuation.resume()
        waiter = nil
    }

    /// Fills in `response` once its head has ended, or sets `error` if the head is not acceptable.
    private func adoptHead() {
        guard head.hasEnded, !hasHead, error == nil else { return }
        guard !isProxyLoginRejected else {
            error = .proxyRejected(status: handle.status)
            return
        }
        do {
            response = try head.response(of: handle)
            remainingBytes = response.contentLength
            hasHead = true
        } catch {
            self.error = error
        }
    }

    /// Without TLS there is no tunnel, so the proxy's rejection arrives in place of the server's response.
    private var isProxyLoginRejected: Bool {
        request.proxy != nil && !request.url.isTLS && handle.status == CurlError.proxyLoginStatus
    }

    private func cause(of code: CURLcode) -> CurlError.Cause {
        if wasSent {
            return code == CURLE_OPERATION_TIMEDOUT ? .deadline : .response
        }
        switch code {
        case CURLE_OPERATION_TIMEDOUT:
            // A timeout before the deadline must be the connect timeout.
            return .now >= deadline ? .deadline : .connection
        case CURLE_COULDNT_CONNECT where handle.wasConnectionRefused:
            return .refused
        case CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY:
            return .name
        case CURLE_SSL_CONNECT_ERROR, CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CIPHER, CURLE_SSL_CACERT_BADFILE:
            return .tls
        case CURLE_URL_MALFORMAT, CURLE_OUT_OF_MEMORY:
            return .request
        default:
            return .connection
        }
    }

    /// Describes a failure in as much detail as is safe to log.
    private func describe(_ code: CURLcode) -> String {
        // libcurl reports a failed rewind when the connection closed without a response and it wants to resend.
        let summary = EasyHandle.summary(of: code == CURLE_SEND_FAIL_REWIND ? CURLE_GOT_NOTHING : code)

        // Omit the details after sending, because they could include secrets echoed by the server.
        guard !wasSent else { return summary }

        // The details can also quote the proxy's URL, whose password comes before the last `@`.
        let proxyURL = request.proxy?.reveal() ?? ""
        let proxyLogin = proxyURL.split(separator: "@").dropLast().joined(separator: "@")
        let details = handle.errorDetails.redacting([proxyLogin]).printable(limit: 200)
        return details.isEmpty ? summary : details
    }
}

// MARK: libcurl's callbacks

extension Transfer {
    /// A data callback aborts the transfer by consuming fewer bytes than it was given.
    private static let abort = 0
    /// The size limit for an early JSON response, in bytes.
    private static let maxEarlyJSONSize = 1024

    /// Decides whether libcurl may send the request on the connection that it has just set up or reused.
    ///
    /// This is the last point at which we know that nothing was sent. libcurl calls this method before every attempt,
    /// which lets us stop duplicate or late sends.
    private func maySend(from port: CInt, to address: String) -> Bool {
        if wasSent {
            // When a keep-alive connection dies without a response, libcurl silently retries on a new one.
            error = CurlError.closedWithoutResponse
        } else if .now >= deadline {
            error = CurlError.timedOutBeforeSending
        } else if request.patience?.allowsConnecting == false {
            error = CurlError.gaveUpConnecting
        } else if !allows(address) {
            // Another request opened this connection under other rules. A new one may reach an allowed address.
            error = isConnectionReused ? CurlError.staleConnection : CurlError.blocked(address)
        } else if isConnectionReused, thread.hasPeerClosed(localPort: port) {
            // libcurl 7.88 mistakes a connection with an unread TLS close alert for a live one.
            error = CurlError.staleConnection
        } else {
            wasSent = true
            noteProgress()
            if isConnectionReused, let limit = request.resendsAfter {
                resendAt = .now + limit
            }
            if request.patience != nil {
                link = LinkWatch(normalUserTimeout: request.userTimeout)
            }
            if request.limitsRetransmissions {
                limitRetransmissions(from: port)
            }
        }
        return error == nil
    }

    private func limitRetransmissions(from port: CInt) {
        // Round up, since 0 would mean no limit.
        let millisecondsLeft = (deadline - .now).atLeastZero.milliseconds + 1
        // libcurl tells us only the port of the socket that it has chosen.
        for socket in openedSockets where ccurl_local_port(socket) == port {
            ccurl_reset_on_close(socket)
            ccurl_set_user_timeout(socket, CInt(clamping: millisecondsLeft))
        }
    }

    private func allows(_ address: String) -> Bool {
        guard let allowsAddress = request.allowsAddress else { return true }
        return IPAddress(address).map(allowsAddress) ?? false
    }

    /// Opens a socket, or returns `CURL_SOCKET_BAD` to make libcurl try the host's next address.
    private func openSocket(to peer: UnsafeMutablePointer<curl_sockaddr>?) -> CInt {
        let capacity: UInt32 = 128
        var text = [UInt8](repeating: 0, count: Int(capacity))
        // SAFETY: `peer` is valid until the callback returns, and `text` has room for `capacity` bytes.
        unsafe ccurl_format_address(peer, &text, capacity)
        let address = String(utf8: text.prefix { $0 != 0 })

        guard allows(address) else {
            blockedAddress = blockedAddress ?? address
            return CURL_SOCKET_BAD
        }
        hasAllowedAddress = true
        return unsafe ccurl_open_socket(peer)
    }

    /// Sets up a new socket, or returns false if libcurl must not connect it.
    private func prepare(socket: CInt) -> Bool {
        // `maySend` would stop this retry too, but only after connecting, which may hang.
        guard !wasSent else {
            error = CurlError.closedWithoutResponse
            return false
        }
        openedSockets.append(socket)
        thread.track(socket: socket)
        ccurl_enable_keepalive(socket)
        ccurl_set_user_timeout(socket, CInt(request.userTimeout.milliseconds))
        return true
    }

    /// Copies the next bytes of the request body into libcurl's buffer, and returns their count.
    ///
    /// Zero ends the body.
    private func provideBody(into buffer: UnsafeMutableRawBufferPointer) -> Int {
        if unsent.isEmpty, expectsMoreBody {
            isPaused = true
            return Int(CURL_READFUNC_PAUSE)
        }
        noteProgress()

        let part = unsent.prefix(buffer.count)
        // SAFETY: The part is no longer than the buffer.
        unsafe part.withUnsafeBytes { unsafe buffer.copyMemory(from: $0) }

        // Even an empty slice would keep the array's storage alive.
        unsent = part.count == unsent.count ? [] : unsent.dropFirst(part.count)
        return part.count
    }

    private func receiveHeader(_ line: UnsafeRawBufferPointer) -> Int {
        noteProgress()
        do {
            // SAFETY: The reader copies what it keeps.
            try unsafe head.add(line, of: handle)
            return line.count
        } catch {
            self.error = error
            return Self.abort
        }
    }

    private func receiveBody(_ bytes: UnsafeRawBufferPointer) -> Int {
        noteProgress()
        adoptHead()
        guard hasHead else {
            // libcurl passes on whatever follows a `101 Switching Protocols`.
            error = error ?? CurlError(.response, "the response has no final status")
            return Self.abort
        }
        guard !isBufferFull else {
            isPaused = true
            return Int(CURL_WRITEFUNC_PAUSE)
        }

        if response.body.isEmpty, let remainingBytes {
            // The buffer can exceed its limit by what libcurl delivers in one call.
            let maxBufferSize = CurlStream.chunkSize + Int(CURL_MAX_WRITE_SIZE)
            response.body.reserveCapacity(min(remainingBytes, maxBufferSize))
        }
        // SAFETY: The bytes are copied, and any memory may be read as `UInt8`.
        unsafe response.body.append(contentsOf: bytes.assumingMemoryBound(to: UInt8.self))

        if let expectedCount = remainingBytes {
            remainingBytes = expectedCount - bytes.count
        } else if request.endsAtEarlyJSON, isSending, hasSmallJSONBody {
            hasEarlyJSON = true
        }
        return bytes.count
    }

    private var hasSmallJSONBody: Bool {
        response.body.count < Self.maxEarlyJSONSize && JSON.Object(response.body) != nil
    }

    /// Registers the callbacks with libcurl.
    ///
    /// SAFETY: A C callback cannot capture, so libcurl passes it an unretained pointer to this transfer. The client
    /// keeps the transfer alive until it has ended, and there are no callbacks after that. A buffer holds `size *
    /// count` bytes and is valid until its callback returns.
    private func setCallbacks() throws(CurlError) {
        let onOpen: curl_opensocket_callback = { context, _, peer in
            unsafe Transfer.from(context).openSocket(to: peer)
        }
        let onSocket: curl_sockopt_callback = { context, socket, _ in
            let mayConnect = unsafe Transfer.from(context).prepare(socket: socket)
            return mayConnect ? CURL_SOCKOPT_OK : CURL_SOCKOPT_ERROR
        }
        let onConnected: curl_prereq_callback = { context, peer, _, _, localPort in
            let address = unsafe String(cString: peer!)
            let maySend = unsafe Transfer.from(context).maySend(from: localPort, to: address)
            return maySend ? CURL_PREREQFUNC_OK : CURL_PREREQFUNC_ABORT
        }
        let onRead: curl_read_callback = { start, size, count, context in
            unsafe Transfer.from(context).provideBody(into: .init(start: start, count: size * count))
        }
        let onHeader: curl_write_callback = { start, size, count, context in
            unsafe Transfer.from(context).receiveHeader(.init(start: start, count: size * count))
        }
        let onBody: curl_write_callback = { start, size, count, context in
            unsafe Transfer.from(context).receiveBody(.init(start: start, count: size * count))
        }

        let easy = unsafe handle.pointer
        if request.allowsAddress != nil {
            try handle.check(unsafe ccurl_set_open_callback(easy, onOpen))
        }
        try handle.check(unsafe ccurl_set_socket_callback(easy, onSocket))
        try handle.check(unsafe ccurl_set_prerequest_callback(easy, onConnected))
        try handle.check(unsafe ccurl_set_data_callback(easy, CURLOPT_READFUNCTION, onRead))
        try handle.check(unsafe ccurl_set_data_callback(easy, CURLOPT_HEADERFUNCTION, onHeader))
        try handle.check(unsafe ccurl_set_data_callback(easy, CURLOPT_WRITEFUNCTION, onBody))

        let context = unsafe Unmanaged.passUnretained(self).toOpaque()
        let contextOptions = [
            CURLOPT_OPENSOCKETDATA, CURLOPT_SOCKOPTDATA, CURLOPT_PREREQDATA, CURLOPT_READDATA, CURLOPT_HEADERDATA,
            CURLOPT_WRITEDATA,
        ]
        for option in contextOptions {
            try handle.check(unsafe ccurl_set_pointer(easy, option, context))
        }
    }

    private static func from(_ context: UnsafeMutableRawPointer?) -> Transfer {
        unsafe Unmanaged<Transfer>.fromOpaque(context!).takeUnretainedValue()
    }
}
