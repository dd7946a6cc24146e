import Basics
import HTTPServer
import KeeperConfiguration

/// Verifies that a callback request comes from WeChat, and decrypts it.
///
/// It does no I/O and never reads the clock.
struct CallbackVerifier {
    /// The maximum age of an encrypted push.
    ///
    /// WeChat Shop (微信小店) retries a push for more than three and a half hours.
    static let maxAge = Duration.seconds(4 * 3600)
    /// The maximum age of a plain-mode push.
    ///
    /// A plain signature does not cover the body, so an eavesdropper could reuse an unexpired one with any body.
    static let maxPlainAge = Duration.seconds(300)
    /// How far in the future a timestamp may be.
    static let maxClockSkew = Duration.seconds(300)
    private static let maxEchoBytes = 256

    let keys: CallbackKeys

    /// Returns nil if callbacks are not configured for the app.
    init?(for app: App) {
        guard let settings = app.callback else { return nil }
        keys = CallbackKeys(token: settings.token, aesKey: settings.aesKey, of: app)
    }

    /// Returns the echo string for a URL verification request.
    ///
    /// WeCom encrypts the string, whereas WeChat always sends it in plaintext. Verification has no side effects, so the
    /// timestamp is not checked.
    func response(toCheck query: RequestParameters) throws(CallbackRejection) -> [UInt8] {
        guard let echo = query["echostr"] else { throw .malformed }

        var response = Array(echo.utf8)
        if keys.isWeCom {
            try checkSignature(named: "msg_signature", in: query, covering: [echo])
            response = try keys.decrypt(echo)
            // A push is signed the same way as a verification, so do not decrypt a captured push that is replayed here.
            let looksLikePush = response.contains(where: "<{".utf8.contains)
            guard !looksLikePush else { throw .malformed }
        } else {
            try checkSignature(named: "signature", in: query, covering: [])
        }
        guard response.count <= Self.maxEchoBytes else { throw .malformed }
        return response
    }

    /// Runs the checks that do not need the body, and returns the signature that identifies the push.
    ///
    /// In safe mode that signature covers the body, so it stays unverified until `message(inPush:)` returns.
    func checkQuery(ofPush query: RequestParameters, unixSeconds: Int) throws(CallbackRejection) -> String {
        guard keys.cipher != nil else {
            let signature = try checkSignature(named: "signature", in: query, covering: [])
            try Self.checkTimestamp(in: query, maxAge: Self.maxPlainAge, at: unixSeconds)
            return signature
        }
        guard let signature = query["msg_signature"] else {
            // The push is rejected either way. These checks only determine how it is reported.
            try checkSignature(named: "signature", in: query, covering: [])
            try Self.checkTimestamp(in: query, maxAge: Self.maxPlainAge, at: unixSeconds)
            throw .notEncrypted
        }
        guard query["timestamp"] != nil, query["nonce"] != nil else { throw .malformed }
        return signature
    }

    /// Returns the message in a push, exactly as WeChat wrote it.
    ///
    /// The signature is verified before anything is parsed.
    func message(inPush body: [UInt8], query: RequestParameters, unixSeconds: Int) throws(CallbackRejection) -> [UInt8]
    {
        _ = try checkQuery(ofPush: query, unixSeconds: unixSeconds)
        guard keys.cipher != nil else {
            // In compatible mode the message is also present in plaintext.
            if query["msg_signature"] != nil, MessageHead(of: body).messageType == nil { throw .noKey }
            return body
        }

        // With an empty ciphertext, the plain `signature` from any captured URL would be a valid `msg_signature`.
        guard let ciphertext = CiphertextScanner.ciphertext(in: body) else { throw .malformed }
        try checkSignature(named: "msg_signature", in: query, covering: [ciphertext])
        try Self.checkTimestamp(in: query, maxAge: Self.maxAge, at: unixSeconds)
        return try keys.decrypt(ciphertext)
    }

    @discardableResult
    private func checkSignature(
        named name: String,
        in query: RequestParameters,
        covering content: [String]
    ) throws(CallbackRejection) -> String {
        guard let given = query[name], let timestamp = query["timestamp"], let nonce = query["nonce"] else {
            throw .malformed
        }
        try keys.check(given, of: [timestamp, nonce] + content)
        return given
    }

    private static func checkTimestamp(
        in query: RequestParameters,
        maxAge: Duration,
        at unixSeconds: Int
    ) throws(CallbackRejection) {
        guard let timestamp = query["timestamp"].flatMap({ UInt32($0) }) else { throw .malformed }
        let age = Duration.seconds(unixSeconds - Int(timestamp))
        guard age <= maxAge, age >= .zero - maxClockSkew else { throw .wrongTime }
    }
}
