import CCurl

/// A client's recent TLS sessions, which its new connections resume.
///
/// Use it only on the client's thread. libcurl keeps the sessions of the last few servers.
@safe final class TLSSessions {
    /// A resumed session skips the check of the certificate, which may have expired or lost its CA in the meantime.
    private static let lifetime = Duration.seconds(30)

    /// Nil if libcurl is out of memory, in which case no session is resumed.
    ///
    /// SAFETY: Each `EasyHandle` holds this object for as long as it uses the pointer.
    let pointer = unsafe ccurl_session_share_init()
    private let expiry = ContinuousClock.now + lifetime

    deinit {
        unsafe curl_share_cleanup(pointer)
    }

    var hasExpired: Bool { .now >= expiry }
}
