import Basics
import KeeperCore
import KeeperHTTP

/// Decides whether a request to an app's callback URL comes from WeChat, and opens it; it has no clock and does no I/O.
///
/// Sources: https://developers.weixin.qq.com/doc/oplatform/developers/dev/push/encryption and
/// https://developer.work.weixin.qq.com/document/path/90930
struct CallbackVerifier {
    /// 微信小店 repeats a push for more than three and a half hours.
    static let maxAge = Duration.seconds(4 * 3600)
    /// A signature that does not cover the body lets whoever has seen it send any, so it must not be good for long.
    static let maxPlainAge = Duration.seconds(300)
    /// For clocks that differ.
    static let maxLead = Duration.seconds(300)
    private static let maxEchoBytes = 256

    private let token: Secret
    /// Nil in plain mode.
    private let cipher: CallbackCipher?
    private let receiver: String
    private let isWeCom: Bool

    /// Nil if the app takes no callbacks.
    init?(for app: App) {
        guard let settings = app.callback else { return nil }
        token = settings.token
        cipher = settings.aesKey.flatMap(CallbackCipher.init(aesKey:))
        receiver = app.corporation ?? app.id.rawValue
        isWeCom = app.tokenType == .wecom

        // The configuration lets no such key through. If it ever did, that must not turn into plain mode.
        if settings.aesKey != nil, cipher == nil { return nil }
    }

    /// What to answer when the console checks the URL; WeCom seals it, and WeChat does not in any mode.
    ///
    /// The check changes nothing, so its age does not matter.
    func answer(toCheck query: RequestParameters) throws(CallbackRefusal) -> [UInt8] {
        guard let echo = query["echostr"] else { throw .malformed }

        var answer = Array(echo.utf8)
        if isWeCom, let cipher {
            answer = try open(echo, with: cipher, signedIn: query)
            // A push is signed just like a check. Whoever has captured one must not get it opened by sending it here.
            let looksLikePush = answer.contains(where: "<{".utf8.contains)
            guard !looksLikePush else { throw .malformed }
        } else {
            try checkSignature(named: "signature", in: query, covering: [])
        }
        guard answer.count <= Self.maxEchoBytes else { throw .malformed }
        return answer
    }

    /// The message in a push, byte for byte as WeChat wrote it.
    func message(inPush body: [UInt8], query: RequestParameters, unixSeconds: Int) throws(CallbackRefusal) -> [UInt8] {
        guard let cipher else {
            try checkSignature(named: "signature", in: query, covering: [])
            try Self.checkTimestamp(in: query, maxAge: Self.maxPlainAge, at: unixSeconds)
            return body
        }

        guard query["msg_signature"] != nil else {
            // This only chooses the reason for the log.
            try checkSignature(named: "signature", in: query, covering: [])
            throw .notSealed
        }
        // Without a ciphertext, the plain `signature` of any captured URL would pass for `msg_signature`.
        guard let ciphertext = Envelope.ciphertext(in: body), !ciphertext.isEmpty else { throw .malformed }
        let message = try open(ciphertext, with: cipher, signedIn: query)
        try Self.checkTimestamp(in: query, maxAge: Self.maxAge, at: unixSeconds)
        return message
    }

    /// The SHA-1 of the parts, sorted as bytes and joined, in lower-case hexadecimal.
    static func signature(of parts: [String]) -> String {
        let sorted = parts.map { Array($0.utf8) }.sorted { $0.lexicographicallyPrecedes($1) }
        return Crypto.sha1(sorted.reduce([], +)).hex
    }

    private func open(
        _ ciphertext: String,
        with cipher: CallbackCipher,
        signedIn query: RequestParameters
    ) throws(CallbackRefusal) -> [UInt8] {
        try checkSignature(named: "msg_signature", in: query, covering: [ciphertext])
        guard let opened = cipher.open(ciphertext) else { throw .wrongKey }
        guard Crypto.isEqual(opened.receiver, receiver.utf8) else { throw .wrongReceiver }
        return opened.message
    }

    private func checkSignature(
        named name: String,
        in query: RequestParameters,
        covering content: [String]
    ) throws(CallbackRefusal) {
        guard let given = query[name], let timestamp = query["timestamp"], let nonce = query["nonce"] else {
            throw .malformed
        }
        let expected = Self.signature(of: [token.reveal(), timestamp, nonce] + content)
        guard Crypto.isEqual(given.utf8, expected.utf8) else { throw .wrongSignature }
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
