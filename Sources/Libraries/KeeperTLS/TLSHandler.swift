import CSSL
package import NIOCore

/// Encrypts a channel: OpenSSL reads from and writes to memory, and NIO moves the bytes.
///
/// A failure fires a `TLSError` and closes the channel. The peer's `close_notify` arrives as `ChannelEvent.inputClosed`;
/// closing sends ours and does not wait for an answer. A server refuses more than 8 KB of handshake, and a ClientHello
/// whose records do not arrive together. Timeouts are left to the next handler.
@safe package final class TLSHandler: ChannelDuplexHandler {
    /// Ciphertext.
    package typealias InboundIn = ByteBuffer
    /// Plaintext.
    package typealias OutboundIn = ByteBuffer

    /// How much OpenSSL gets at a time, because its buffers never shrink; four such records fit into 64 KB.
    private static let pieceBytes = 16_000
    /// What a client may send until the handshake is over; a post-quantum ClientHello has about 2 KB.
    private static let handshakeBytes = 8192

    private let ssl: OpaquePointer
    /// Writes that came before the end of the handshake; nil afterwards.
    private var waiting: [(bytes: ByteBuffer, promise: EventLoopPromise<Void>?)]? = []
    private var isInputClosed = false
    private var isOutputClosed = false

    /// Makes the server's side of a connection.
    package init(accepting context: TLSContext) throws(TLSError) {
        ERR_clear_error()
        guard let ssl = unsafe SSL_new(context.handle) else { throw TLSError() }
        unsafe self.ssl = ssl
        unsafe SSL_set_bio(ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()))
        unsafe SSL_set_accept_state(ssl)
    }

    /// Makes the client's side, which requires a certificate for this host name or IP address.
    package convenience init(connecting context: TLSContext, to host: String) throws(TLSError) {
        try self.init(accepting: context)
        unsafe SSL_set_connect_state(ssl)
        unsafe SSL_set_verify(ssl, SSL_VERIFY_PEER, nil)
        // SNI cannot carry an address.
        if unsafe X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), host) == 1 { return }
        let name = host.last == "." ? String(host.dropLast()) : host
        // To OpenSSL an empty name means any host, and a leading dot any host below it.
        guard name.first ?? "." != "." else { throw TLSError("hostname mismatch") }
        unsafe SSL_set_hostflags(ssl, UInt32(X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS))
        try require(unsafe SSL_set1_host(ssl, name))
        try require(unsafe CSSL_set_server_name(ssl, name))
    }

    deinit { unsafe SSL_free(ssl) }

    /// Lets a client begin the handshake.
    package func channelActive(context: ChannelHandlerContext) {
        context.fireChannelActive()
        if unsafe SSL_is_server(ssl) == 0 { receive(ByteBuffer(), context) }
    }

    /// Decrypts.
    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        receive(Self.unwrapInboundIn(data), context)
    }

    /// Encrypts.
    package func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        send(Self.unwrapOutboundIn(data), promise, context)
    }

    /// Sends `close_notify`, then closes.
    package func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        if mode != .input, !exchange(&isOutputClosed, with: true), waiting == nil {
            unsafe SSL_shutdown(ssl)
            flushRecords(context)
        }
        context.close(mode: mode, promise: promise)
    }

    /// Fails the writes that still wait for the handshake.
    package func handlerRemoved(context: ChannelHandlerContext) {
        for (_, promise) in waiting.take() ?? [] { promise?.fail(ChannelError.ioOnClosedChannel) }
    }

    private func receive(_ records: ByteBuffer, _ context: ChannelHandlerContext) {
        guard !isInputClosed else { return }
        ERR_clear_error()
        var (rest, plaintext) = (records, context.channel.allocator.buffer(capacity: records.readableBytes))
        var status: CInt
        repeat {
            status = decrypt(rest.readSlice(length: min(rest.readableBytes, Self.pieceBytes)) ?? rest, into: &plaintext)
        } while status == SSL_ERROR_WANT_READ && rest.readableBytes > 0

        guard status == SSL_ERROR_WANT_READ || status == SSL_ERROR_ZERO_RETURN else {
            return fail(failure(), context)
        }
        if exceedsLimits { return fail(TLSError("handshake too large, or renegotiation refused"), context) }
        flushRecords(context)
        if unsafe SSL_is_init_finished(ssl) == 1, let writes = waiting.take() {
            for (bytes, promise) in writes { send(bytes, promise, context) }
            context.flush()
        }
        if plaintext.readableBytes > 0 { context.fireChannelRead(NIOAny(plaintext)) }
        if status == SSL_ERROR_ZERO_RETURN {
            isInputClosed = true
            context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        }
    }

    /// Returns OpenSSL's status: `SSL_ERROR_WANT_READ` once it has used up the bytes.
    private func decrypt(_ bytes: ByteBuffer, into plaintext: inout ByteBuffer) -> CInt {
        _ = unsafe bytes.withUnsafeReadableBytes { unsafe BIO_write(SSL_get_rbio(ssl), $0.baseAddress, CInt($0.count)) }
        repeat {
            var result: CInt = 0
            unsafe plaintext.writeWithUnsafeMutableBytes(minimumWritableBytes: 1) {
                result = unsafe SSL_read(ssl, $0.baseAddress, CInt($0.count))
                return max(0, Int(result))
            }
            guard result > 0 else { return unsafe SSL_get_error(ssl, result) }
        } while unsafe BIO_ctrl_pending(SSL_get_rbio(ssl)) + Int(SSL_pending(ssl)) > 0
        return SSL_ERROR_WANT_READ
    }

    private func send(_ plaintext: ByteBuffer, _ promise: EventLoopPromise<Void>?, _ context: ChannelHandlerContext) {
        guard !isOutputClosed else { return promise?.fail(ChannelError.outputClosed) ?? () }
        guard waiting == nil else { return waiting?.append((plaintext, promise)) ?? () }
        ERR_clear_error()
        var (rest, records) = (plaintext, ByteBuffer())
        while let piece = rest.readSlice(length: min(rest.readableBytes, Self.pieceBytes)), piece.readableBytes > 0 {
            guard unsafe piece.withUnsafeReadableBytes({ unsafe SSL_write(ssl, $0.baseAddress, CInt($0.count)) }) > 0
            else {
                let error = failure()
                promise?.fail(error)
                return fail(error, context)
            }
            if records.readableBytes + unsentBytes > 64 << 10 {
                context.write(NIOAny(exchange(&records, with: ByteBuffer())), promise: nil)
            }
            takeRecords(into: &records)
        }
        context.write(NIOAny(records), promise: promise)
    }

    /// Whether the peer makes OpenSSL hold more memory than any ordinary peer does.
    private var exceedsLimits: Bool {
        // Each renegotiation or repeated KeyUpdate gets an answer, and these pile up if the peer never reads.
        guard waiting != nil else { return unsentBytes > 0 }
        guard unsafe SSL_is_server(ssl) == 1 && SSL_is_init_finished(ssl) == 0 else { return false }
        // For a ClientHello that continues in another record, OpenSSL allocates whatever it announces, up to 128 KB.
        return unsafe SSL_get_state(ssl) == TLS_ST_SR_CLNT_HELLO
            || BIO_number_read(SSL_get_rbio(ssl)) > Self.handshakeBytes
    }

    private var unsentBytes: Int { unsafe BIO_ctrl_pending(SSL_get_wbio(ssl)) }

    private func takeRecords(into records: inout ByteBuffer) {
        unsafe records.writeWithUnsafeMutableBytes(minimumWritableBytes: unsentBytes) {
            max(0, Int(unsafe BIO_read(SSL_get_wbio(ssl), $0.baseAddress, CInt($0.count))))
        }
    }

    /// Sends what OpenSSL has written of its own accord: the handshake, or an alert.
    private func flushRecords(_ context: ChannelHandlerContext) {
        guard unsentBytes > 0 else { return }
        var records = ByteBuffer()
        takeRecords(into: &records)
        context.writeAndFlush(NIOAny(records), promise: nil)
    }

    private func failure() -> TLSError {
        let verdict = unsafe SSL_get_verify_result(ssl)
        return verdict == X509_V_OK
            ? TLSError() : TLSError(unsafe String(cString: X509_verify_cert_error_string(verdict)))
    }

    private func fail(_ error: TLSError, _ context: ChannelHandlerContext) {
        (isInputClosed, isOutputClosed) = (true, true)
        flushRecords(context)
        context.fireErrorCaught(error)
        context.close(promise: nil)
    }
}
