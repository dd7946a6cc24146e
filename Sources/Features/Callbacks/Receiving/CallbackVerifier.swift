import Basics
import HTTPServer
import KeeperConfiguration

/// Decides whether a request to an app's callback URL comes from WeChat, and opens it; it has no clock and does no I/O.
struct CallbackVerifier {
    /// 微信小店 repeats a push for more than three and a half hours.
    static let maxAge = Duration.seconds(4 * 3600)
    /// A signature that does not cover the body lets whoever has seen it send any, so it must not be good for long.
    static let maxPlainAge = Duration.seconds(300)
    /// For clocks that differ.
    static let maxLead = Duration.seconds(300)
    private static let maxEchoBytes = 256

    let keys: CallbackKeys

    /// Nil if the app takes no callbacks.
    init?(for app: App) {
        guard let settings = app.callback else { return nil }
        keys = CallbackKeys(token: settings.token, aesKey: settings.aesKey, of: app)
    }

    /// What to answer when the console checks the URL; WeCom seals it, and WeChat does not in any mode.
    ///
    /// The check changes nothing, so its age does not matter.
    func answer(toCheck query: RequestParameters) throws(CallbackRefusal) -> [UInt8] {
        guard let echo = query["echostr"] else { throw .malformed }

        var answer = Array(echo.utf8)
        if keys.isWeCom {
            try checkSignature(named: "msg_signature", in: query, covering: [echo])
            answer = try keys.open(echo)
            // A push is signed just like a check. Whoever has captured one must not get it opened by sending it here.
            let looksLikePush = answer.contains(where: "<{".utf8.contains)
            guard !looksLikePush else { throw .malformed }
        } else {
            try checkSignature(named: "signature", in: query, covering: [])
        }
        guard answer.count <= Self.maxEchoBytes else { throw .malformed }
        return answer
    }

    /// Makes the checks that need no body, and returns the signature that identifies the push.
    ///
    /// In safe mode that signature covers the body, so it is not verified until `message(inPush:)` has returned.
    func checkQuery(ofPush query: RequestParameters, unixSeconds: Int) throws(CallbackRefusal) -> String {
        guard keys.cipher != nil else {
            let signature = try checkSignature(named: "signature", in: query, covering: [])
            try Self.checkTimestamp(in: query, maxAge: Self.maxPlainAge, at: unixSeconds)
            return signature
        }
        guard let signature = query["msg_signature"] else {
            // This only chooses the reason for the log.
            try checkSignature(named: "signature", in: query, covering: [])
            throw .notSealed
        }
        guard query["timestamp"] != nil, query["nonce"] != nil else { throw .malformed }
        return signature
    }

    /// The message in a push, byte for byte as WeChat wrote it; nothing is parsed before the signature has been checked.
    func message(inPush body: [UInt8], query: RequestParameters, unixSeconds: Int) throws(CallbackRefusal) -> [UInt8] {
        _ = try checkQuery(ofPush: query, unixSeconds: unixSeconds)
        guard keys.cipher != nil else {
            // In compatible mode the message is there in the clear too.
            if query["msg_signature"] != nil, MessageHead(of: body).messageType == nil { throw .noKey }
            return body
        }

        // With an empty ciphertext, the plain `signature` of any captured URL would pass for `msg_signature`.
        guard let ciphertext = CiphertextScanner.ciphertext(in: body) else { throw .malformed }
        try checkSignature(named: "msg_signature", in: query, covering: [ciphertext])
        try Self.checkTimestamp(in: query, maxAge: Self.maxAge, at: unixSeconds)
        return try keys.open(ciphertext)
    }

    @discardableResult
    private func checkSignature(
        named name: String,
        in query: RequestParameters,
        covering content: [String]
    ) throws(CallbackRefusal) -> String {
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
    ) throws(CallbackRefusal) {
        guard let timestamp = query["timestamp"].flatMap({ UInt32($0) }) else { throw .malformed }
        let age = Duration.seconds(unixSeconds - Int(timestamp))
        guard age <= maxAge, age >= .zero - maxLead else { throw .wrongTime }
    }
}
