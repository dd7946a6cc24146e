import Basics
import FoundationEssentials

/// The encryption scheme for WeChat and WeCom callbacks.
///
/// The plaintext is 16 random bytes, the message length as four big-endian bytes, the message, and the receiver. It is
/// padded as in PKCS #7, but to a multiple of 32 bytes, and encrypted with AES-256-CBC. The IV is the start of the key.
/// Source: https://developer.work.weixin.qq.com/document/path/90968
///
/// The scheme does not detect tampering, so always verify the signature before decrypting.
struct CallbackCipher {
    struct Plaintext: Equatable {
        let message: [UInt8]
        /// The appid, or WeCom's corpid.
        let receiver: [UInt8]
    }

    static let randomSize = 16
    private static let lengthSize = 4
    private static let paddingSize = 32
    private static let keySize = 32

    private let key: [UInt8]
    private var iv: [UInt8] { Array(key.prefix(Crypto.blockSize)) }

    /// Returns nil unless the key is 43 Base64 characters.
    ///
    /// The two leftover bits at the end are ignored.
    init?(aesKey: Secret) {
        guard let key = Data(base64Encoded: aesKey.reveal() + "="), key.count == Self.keySize else { return nil }
        self.key = Array(key)
    }

    /// Encrypts a message into the Base64 text for `Encrypt`, using `randomSize` bytes from `random`.
    func encrypt(_ message: [UInt8], for receiver: String, random: [UInt8]) -> String {
        let length = [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: message.count >> $0) }
        let content = random + length + message + receiver.utf8
        let paddingCount = Self.paddingSize - content.count % Self.paddingSize
        let padded = content + repeatElement(UInt8(paddingCount), count: paddingCount)
        return Data(Crypto.encryptCBC(padded, key: key, iv: iv)).base64EncodedString()
    }

    /// Decrypts the text, or returns nil if it was not encrypted with this key.
    func decrypt(_ text: String) -> Plaintext? {
        guard let ciphertext = Data(base64Encoded: text) else { return nil }
        guard let padded = Crypto.decryptCBC(Array(ciphertext), key: key, iv: iv) else { return nil }
        guard let content = Self.withoutPadding(padded) else { return nil }

        let length = content.dropFirst(Self.randomSize).prefix(Self.lengthSize)
        let rest = content.dropFirst(Self.randomSize + Self.lengthSize)
        let messageSize = length.reduce(0) { $0 << 8 | Int($1) }
        guard length.count == Self.lengthSize, messageSize <= rest.count else { return nil }
        return Plaintext(message: Array(rest.prefix(messageSize)), receiver: Array(rest.dropFirst(messageSize)))
    }

    private static func withoutPadding(_ padded: [UInt8]) -> ArraySlice<UInt8>? {
        guard let last = padded.last, (1...min(paddingSize, padded.count)).contains(Int(last)) else { return nil }
        guard padded.suffix(Int(last)).allSatisfy({ $0 == last }) else { return nil }
        return padded.dropLast(Int(last))
    }
}
