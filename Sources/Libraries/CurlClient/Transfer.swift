import Basics
import CCurl
import Glibc
import Synchronization

/// One request inside libcurl: its easy handle, and everything that the handle points to.
///
/// Used only on libcurl's thread. The callbacks hold it unretained, so keep it until it has ended.
@safe final class Transfer {
    /// Nothing was sent, and libcurl has dropped that connection, so try again.
    static let staleConnection = CurlError(.connection, "the server has closed a kept connection")

    private let handle: OpaquePointer
    private let errorText = UnsafeMutablePointer<CChar>.allocate(capacity: Int(CURL_ERROR_SIZE))
    private var lists: [UnsafeMutablePointer<curl_slist>] = unsafe []
    private let thread: CurlThread
    private let request: CurlRequest
    private let deadline: ContinuousClock.Instant

    var waiter: (condition: (Transfer) -> Bool, continuation: CheckedContinuation<Void, Never>)?
    private(set) var wasSent = false
    private(set) var hasEnded = false
    private(set) var error: CurlError?
    private(set) var unsent: ArraySlice<UInt8>
    private(set) var response = CurlResponse()
    private var expectsMoreBody: Bool
    private var hasLeftInTime = false
    private var isConnectionNew = false
    private var head = HeadReader()
    /// Whether `response` has been filled from `head`.
    private var hasHead = false
    private var isPaused = false
    /// When the server last took or sent bytes, or we stopped keeping it waiting.
    private var lastProgress = ContinuousClock.now
    private var capacity = CurlStream.chunkSize
    /// What remains of the response's `Content-Length`.
    private var bytesToCome: Int?

    var id: Int { unsafe Int(bitPattern: handle) }
    var isFull: Bool { response.body.count >= capacity }
    private var isSending: Bool { expectsMoreBody || !unsent.isEmpty }

    /// When `idleTimeout` ends the request unless something moves; nil while the server is not the one who is late.
    var idleDeadline: ContinuousClock.Instant? {
        guard let timeout = request.idleTimeout, wasSent, !isPaused, !hasEnded else { return nil }
        return lastProgress + timeout
    }

    init(_ request: CurlRequest, deadline: ContinuousClock.Instant, on thread: CurlThread) throws(CurlError) {
        guard let handle = unsafe curl_easy_init() else { throw CurlError(.request, "out of memory") }
        unsafe self.handle = handle
        unsafe errorText.initialize(to: 0)
        (self.request, self.deadline, self.thread) = (request, deadline, thread)
        (unsent, expectsMoreBody) = (request.body[...], request.remainder != .nothing)
    }

    deinit {
        unsafe curl_easy_cleanup(handle)
        while let list = unsafe lists.popLast() { unsafe curl_slist_free_all(list) }
        unsafe errorText.deallocate()
    }

    // MARK: Options

    func start(addresses: [String], keepsConnection: Bool) throws(CurlError) {
        let time = min(deadline - .now, .seconds(86_400))
        guard time > .zero else { throw CurlError(.deadline, "timed out before sending") }
        // Rounded up, since 0 means no limit.
        try set(CURLOPT_TIMEOUT_MS, time.milliseconds + 1)
        try set(CURLOPT_CONNECTTIMEOUT_MS, min(time, request.connectTimeout).milliseconds + 1)
        try set(CURLOPT_FRESH_CONNECT, keepsConnection ? 0 : 1)
        try set(CURLOPT_FORBID_REUSE, keepsConnection ? 0 : 1)
        // Drop an idle connection before a server or NAT is likely to, which is usually after a minute.
        try set(CURLOPT_MAXAGE_CONN, 25)
        try set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1)
        try set(CURLOPT_PROTOCOLS_STR, request.url.isTLS ? "https" : "http")
        // Empty strings override the environment.
        try set(CURLOPT_PROXY, request.proxy?.reveal() ?? "")
        try set(CURLOPT_NOPROXY, "")
        try set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1)
        try set(CURLOPT_NOSIGNAL, 1)
        // Otherwise one silent name server holds up all transfers: https://github.com/curl/curl/issues/8515
        try set(CURLOPT_QUICK_EXIT, 1)
        if !addresses.isEmpty {
            let list = addresses.map { $0.contains(":") ? "[\($0)]" : $0 }.joined(separator: ",")
            try set(CURLOPT_RESOLVE, ["+\(request.url.address):\(list)"])
        }
        try set(CURLOPT_SSLVERSION, CURL_SSLVERSION_TLSv1_2)
        // Before it has shown a certificate, a server could otherwise make us compute a key in ffdhe8192.
        try set(CURLOPT_SSL_EC_CURVES, "X25519:P-256:P-384")
        if let file = request.caFile ?? Self.systemBundle {
            // With a directory as well, libcurl would trust both, and parse the whole file for every connection.
            try set(CURLOPT_CAINFO, file)
            try check(unsafe ccurl_set_pointer(handle, CURLOPT_CAPATH, nil))
            try set(CURLOPT_CA_CACHE_TIMEOUT, request.caFile == nil || keepsConnection ? 300 : 0)
        }
        try setRequest()
        try setCallbacks()
        guard unsafe curl_multi_add_handle(thread.multi, handle) == CURLM_OK else {
            throw CurlError(.request, "out of memory")
        }
    }

    private static let systemBundle = unsafe ccurl_info().pointee.cainfo.map { unsafe String(cString: $0) }

    private func setRequest() throws(CurlError) {
        try set(CURLOPT_URL, request.url.text)
        try set(CURLOPT_PATH_AS_IS, 1)
        try set(CURLOPT_CUSTOMREQUEST, request.method)
        if request.method == "HEAD" {
            try set(CURLOPT_NOBODY, 1)
        } else if request.method == "POST" || !unsent.isEmpty || expectsMoreBody {
            // Unlike CURLOPT_POST, an upload does not invent a Content-Type.
            try set(CURLOPT_UPLOAD, 1)
            let more = if case .bytes(let count) = request.remainder { count } else { 0 }
            try set(CURLOPT_INFILESIZE, request.remainder == .unknown ? -1 : unsent.count + more)
        }
        // With `Expect: 100-continue`, libcurl would wait a second, and send again after a 417.
        var lines = ["Expect:"]
        for (name, value) in request.headers {
            guard name.utf8.allSatisfy(\.isUnreserved), value.utf8.allSatisfy({ $0 >= 0x20 || $0 == 0x09 }) else {
                throw CurlError(.request, "a header contains an invalid character")
            }
            lines.append(value.isEmpty ? "\(name);" : "\(name): \(value)")
        }
        try set(CURLOPT_HTTPHEADER, lines)
    }

    private func setCallbacks() throws(CurlError) {
        try check(unsafe ccurl_set_pointer(handle, CURLOPT_ERRORBUFFER, errorText))
        for option in [
            CURLOPT_SOCKOPTDATA, CURLOPT_PREREQDATA, CURLOPT_READDATA, CURLOPT_HEADERDATA, CURLOPT_WRITEDATA,
        ] {
            try check(unsafe ccurl_set_pointer(handle, option, Unmanaged.passUnretained(self).toOpaque()))
        }
        try check(
            unsafe ccurl_set_prerequest(handle) { owner, _, _, _, port in
                unsafe Transfer.at(owner).maySend(from: port) ? CURL_PREREQFUNC_OK : CURL_PREREQFUNC_ABORT
            }
        )
        try check(unsafe ccurl_set_socket_hook(handle) { owner, socket, _ in unsafe Transfer.at(owner).opened(socket) })
        try unsafe set(CURLOPT_READFUNCTION) { unsafe Transfer.at($3).fill(.init(start: $0, count: $1 * $2)) }
        try unsafe set(CURLOPT_HEADERFUNCTION) { unsafe Transfer.at($3).addHeader(.init(start: $0, count: $1 * $2)) }
        try unsafe set(CURLOPT_WRITEFUNCTION) { unsafe Transfer.at($3).addBody(.init(start: $0, count: $1 * $2)) }
    }

    private func set(_ option: CURLoption, _ number: some BinaryInteger) throws(CurlError) {
        try check(unsafe ccurl_set_long(handle, option, Int(number)))
    }

    private func set(_ option: CURLoption, _ text: String) throws(CurlError) {
        try check(unsafe ccurl_set_pointer(handle, option, text))
    }

    private func set(_ option: CURLoption, callback: curl_write_callback) throws(CurlError) {
        try check(unsafe ccurl_set_callback(handle, option, callback))
    }

    private func set(_ option: CURLoption, _ lines: [String]) throws(CurlError) {
        guard let list = unsafe curl_slist_append(nil, lines[0]) else { return try check(CURLE_OUT_OF_MEMORY) }
        unsafe lists.append(list)
        for line in lines.dropFirst() where unsafe curl_slist_append(list, line) == nil {
            try check(CURLE_OUT_OF_MEMORY)
        }
        try check(unsafe ccurl_set_pointer(handle, option, list))
    }

    private func check(_ code: CURLcode) throws(CurlError) {
        if code != CURLE_OK { throw CurlError(.request, unsafe String(cString: curl_easy_strerror(code))) }
    }

    // MARK: Callbacks

    private static func at(_ owner: UnsafeMutableRawPointer?) -> Transfer {
        unsafe Unmanaged<Transfer>.fromOpaque(owner!).takeUnretainedValue()
    }

    private func opened(_ socket: CInt) -> CInt {
        isConnectionNew = true
        thread.sockets.withLock { _ = $0.insert(socket) }
        return CURL_SOCKOPT_OK
    }

    /// Runs between connecting and sending: the last moment at which "not sent" is certain.
    private func maySend(from port: CInt) -> Bool {
        if wasSent {
            // When a kept connection dies without a response, libcurl silently starts over on a new one.
            error = CurlError(.response, "the connection closed without a response")
        } else if .now >= deadline {
            error = CurlError(.deadline, "timed out before sending")
        } else if !isConnectionNew, thread.hasPeerClosed(localPort: port) {
            // libcurl 7.88 takes an unread TLS close alert for a sign of life.
            error = Self.staleConnection
        } else {
            wasSent = true
            lastProgress = .now
        }
        return error == nil
    }

    private func fill(_ buffer: UnsafeMutableRawBufferPointer) -> Int {
        if unsent.isEmpty, expectsMoreBody { return pause(CURL_READFUNC_PAUSE) }
        lastProgress = .now
        let part = unsent.prefix(buffer.count)
        unsafe part.withUnsafeBytes { unsafe buffer.copyMemory(from: $0) }
        unsent = part.count == unsent.count ? [] : unsent.dropFirst(part.count)
        return part.count
    }

    private func addHeader(_ bytes: UnsafeRawBufferPointer) -> Int {
        lastProgress = .now
        do {
            try unsafe head.add(Array(bytes), of: handle)
            return bytes.count
        } catch {
            self.error = error
            return 0
        }
    }

    /// Fills `response` once its head has ended, or sets `error`.
    private func takeHead() {
        guard head.hasEnded, !hasHead, error == nil else { return }
        do {
            response = try unsafe head.response(of: handle)
            bytesToCome = response.contentLength
            hasHead = true
        } catch {
            self.error = error
        }
    }

    private func addBody(_ bytes: UnsafeRawBufferPointer) -> Int {
        lastProgress = .now
        takeHead()
        guard hasHead else {
            // libcurl passes on whatever follows a `101 Switching Protocols`.
            if error == nil { error = CurlError(.response, "the response has no final status") }
            return 0
        }
        if isFull { return pause(CURL_WRITEFUNC_PAUSE) }
        if response.body.isEmpty {
            response.body.reserveCapacity(min(bytesToCome ?? 0, CurlStream.chunkSize + (16 << 10)))
        }
        unsafe response.body.append(contentsOf: bytes.assumingMemoryBound(to: UInt8.self))
        bytesToCome? &-= bytes.count
        // While it is sending, libcurl does not report the last chunk; but a refusal is one small JSON object.
        if bytesToCome == nil, isSending, response.body.count < 1024, JSON.fields(response.body) != nil {
            bytesToCome = 0
        }
        return bytes.count
    }

    private func pause(_ code: Int32) -> Int {
        isPaused = true
        return Int(code)
    }

    // MARK: Progress

    func enqueue(_ bytes: [UInt8], isLast: Bool) -> Bool {
        guard !hasEnded, unsent.isEmpty else { return false }
        (unsent, expectsMoreBody) = (bytes[...], !isLast)
        resume()
        return true
    }

    func receive(upTo count: Int) {
        capacity = count
        if !isFull { resume() }
    }

    func takeResponse() throws(CurlError) -> CurlResponse {
        if let error { throw error }
        defer { response.body = [] }
        return response
    }

    /// Resumes both directions; a callback that is still not ready pauses its own again.
    private func resume() {
        guard !hasEnded, exchange(&isPaused, with: false) else { return }
        lastProgress = .now
        let code = unsafe curl_easy_pause(handle, 0)
        if code != CURLE_OK { finish(code) }
    }

    func roundEnded(at now: ContinuousClock.Instant) {
        // A token request is small, so it has left once libcurl has taken its body and returned.
        if wasSent, unsent.isEmpty, now < deadline { hasLeftInTime = true }
        takeHead()
        if head.hasEnded, let error { end(error) }
        if let idleDeadline, let timeout = request.idleTimeout, now >= idleDeadline {
            end(CurlError(.deadline, "silent for \(timeout.text)"))
        }
        // A server that refuses an upload may answer early and stop reading.
        if let bytesToCome, bytesToCome <= 0, isSending { finish(CURLE_OK) }
        if hasEnded || waiter?.condition(self) == true { waiter.take()?.continuation.resume() }
    }

    func cancel() { end(CurlError(.cancelled, "cancelled")) }

    func finish(_ code: CURLcode) {
        takeHead()
        guard code == CURLE_OK, error == nil else { return end(error ?? describe(code)) }
        // libcurl's clock stands still while the machine is suspended.
        guard .now < deadline else { return end(CurlError(.deadline, "the response came too late")) }
        // libcurl 7.88 reports success if the connection closes within the headers.
        end(hasHead ? nil : CurlError(.response, "the response ended within its headers"))
    }

    private func end(_ failure: CurlError?) {
        guard !hasEnded else { return }
        unsafe curl_multi_remove_handle(thread.multi, handle)
        (hasEnded, error, response.isComplete) = (true, failure, failure == nil)
        error?.wasSent = wasSent
        error?.mayHaveLeftLate = wasSent && !hasLeftInTime && .now >= deadline
        waiter.take()?.continuation.resume()
    }

    private func describe(_ code: CURLcode) -> CurlError {
        let cause: CurlError.Cause =
            switch code {
            case CURLE_OPERATION_TIMEDOUT where wasSent || .now >= deadline: .deadline
            case _ where wasSent: .response
            case CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY: .name
            case CURLE_SSL_CONNECT_ERROR, CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CIPHER: .tls
            case CURLE_URL_MALFORMAT, CURLE_SSL_CACERT_BADFILE, CURLE_OUT_OF_MEMORY: .request
            default: .connection
            }
        // The details can quote the proxy's URL, or a server that echoes our secrets.
        let login = request.proxy?.reveal().split(separator: "@").dropLast().joined(separator: "@") ?? ""
        let details = wasSent ? "" : unsafe String(cString: errorText).redacting([login]).printable(limit: 200)
        let summary = unsafe String(
            cString: curl_easy_strerror(code == CURLE_SEND_FAIL_REWIND ? CURLE_GOT_NOTHING : code)
        )
        return CurlError(cause, details.isEmpty ? summary : details)
    }
}
