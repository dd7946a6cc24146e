import CCrypto

/// Hashes, HMAC and AES from OpenSSL 3's libcrypto, which libcurl needs anyway.
package enum Crypto {
    private static let sha1Size = 20
    private static let sha256Size = 32

    // OpenSSL's one-shot functions look their algorithm up by name on every call, which costs more than hashing a
    // short message. So we look each one up once.
    // SAFETY: These objects are never changed or freed, and OpenSSL lets any number of threads read them.
    nonisolated(unsafe) private static let sha1Algorithm = unsafe EVP_MD_fetch(nil, "SHA1", nil)
    nonisolated(unsafe) private static let sha256Algorithm = unsafe EVP_MD_fetch(nil, "SHA256", nil)
    nonisolated(unsafe) private static let hmacTemplate = unsafe ccrypto_new_hmac_sha256()

    /// Returns the 32-byte SHA-256 digest.
    package static func sha256(_ message: some Sequence<UInt8>) -> [UInt8] {
        unsafe hash(Array(message), with: sha256Algorithm, size: sha256Size)
    }

    /// Returns the 20-byte SHA-1 digest.
    ///
    /// Use it only where a protocol requires it, as JS-SDK signatures and Redis do.
    package static func sha1(_ message: some Sequence<UInt8>) -> [UInt8] {
        unsafe hash(Array(message), with: sha1Algorithm, size: sha1Size)
    }

    /// Returns the 32-byte HMAC-SHA256 code.
    ///
    /// Compare codes with `isEqual`, not `==`.
    package static func hmac(_ message: some Sequence<UInt8>, key: some Sequence<UInt8>) -> [UInt8] {
        let message = Array(message)
        let key = Array(key)
        var code = [UInt8](repeating: 0, count: sha256Size)
        var codeSize = 0

        // SAFETY: The context lives until we return, and each array is passed together with its own count.
        require(unsafe hmacTemplate != nil)
        let context = unsafe EVP_MAC_CTX_dup(hmacTemplate)
        require(unsafe context != nil)
        defer { unsafe EVP_MAC_CTX_free(context) }

        require(unsafe EVP_MAC_init(context, key, key.count, nil) == 1)
        require(unsafe EVP_MAC_update(context, message, message.count) == 1)
        require(unsafe EVP_MAC_final(context, &code, &codeSize, sha256Size) == 1)
        return code
    }

    /// Derives a 32-byte key for one purpose, with HKDF-SHA256 and no salt (RFC 5869).
    package static func deriveKey(from secret: some Sequence<UInt8>, purpose: String) -> [UInt8] {
        let defaultSalt = [UInt8](repeating: 0, count: sha256Size)
        let extractedKey = hmac(secret, key: defaultSalt)
        let blockNumber: UInt8 = 1
        return hmac(Array(purpose.utf8) + [blockNumber], key: extractedKey)
    }

    /// Returns cryptographically secure random bytes.
    package static func randomBytes(_ count: Int) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        // SAFETY: The array has room for `count` bytes.
        require(unsafe RAND_bytes(&bytes, Int32(count)) == 1)
        return bytes
    }

    /// Compares two secrets in constant time, revealing only whether their lengths differ.
    package static func isEqual(_ left: some Sequence<UInt8>, _ right: some Sequence<UInt8>) -> Bool {
        let left = Array(left)
        let right = Array(right)
        guard left.count == right.count else { return false }

        // SAFETY: Both arrays hold `left.count` bytes.
        return unsafe CRYPTO_memcmp(left, right, left.count) == 0
    }

    private static func hash(_ message: [UInt8], with algorithm: OpaquePointer?, size: Int) -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: size)
        // SAFETY: The callers pass the size of their algorithm's digest, which is all that OpenSSL writes.
        require(unsafe algorithm != nil)
        require(unsafe EVP_Digest(message, message.count, &digest, nil, algorithm, nil) == 1)
        return digest
    }

    /// Traps if a libcrypto call failed.
    ///
    /// Input cannot trigger these failures, and continuing with a zero-filled buffer would be unsafe.
    private static func require(_ succeeded: Bool) {
        guard succeeded else {
            fatalError("libcrypto failed: it is out of memory, or openssl.cnf disables the algorithm")
        }
    }
}

// MARK: AES-GCM

extension Crypto {
    private static let keySize = 32
    private static let nonceSize = 12
    private static let tagSize = 16

    /// The raw values match the `enc` argument to `EVP_CipherInit_ex`.
    private enum Direction: Int32 {
        case decrypt = 0
        case encrypt = 1
    }

    /// Encrypts a message with AES-256-GCM.
    ///
    /// - Parameters:
    ///   - message: The plaintext.
    ///   - key: Exactly 32 bytes.
    ///   - context: The associated data. It is authenticated but not stored, so `decrypt` needs the same text.
    /// - Returns: A random nonce, the ciphertext and the tag, in this order.
    package static func encrypt(_ message: some Sequence<UInt8>, key: [UInt8], context: String) -> [UInt8] {
        let plaintext = Array(message)
        let nonce = randomBytes(nonceSize)
        var ciphertext = [UInt8](repeating: 0, count: plaintext.count)
        var tag = [UInt8](repeating: 0, count: tagSize)
        var written: Int32 = 0

        // SAFETY: The cipher lives until we return. GCM writes as many bytes as it reads, and none in its final step.
        let cipher = unsafe makeCipher(to: .encrypt, key: key, nonce: nonce, context: context)
        defer { unsafe EVP_CIPHER_CTX_free(cipher) }
        require(unsafe EVP_CipherUpdate(cipher, &ciphertext, &written, plaintext, Int32(plaintext.count)) == 1)
        require(unsafe EVP_CipherFinal_ex(cipher, &ciphertext, &written) == 1)
        require(unsafe EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG, Int32(tagSize), &tag) == 1)

        // A message can be megabytes long, and each `+` would copy it.
        var encrypted = nonce
        encrypted.reserveCapacity(nonceSize + ciphertext.count + tagSize)
        encrypted += ciphertext
        encrypted += tag
        return encrypted
    }

    /// Decrypts the output of `encrypt`.
    ///
    /// - Returns: Nil if the key or context is wrong, or the data was modified.
    package static func decrypt(_ encrypted: some Collection<UInt8>, key: [UInt8], context: String) -> [UInt8]? {
        guard encrypted.count >= nonceSize + tagSize else { return nil }
        let nonce = Array(encrypted.prefix(nonceSize))
        let ciphertext = Array(encrypted.dropFirst(nonceSize).dropLast(tagSize))
        var tag = Array(encrypted.suffix(tagSize))
        var plaintext = [UInt8](repeating: 0, count: ciphertext.count)
        var written: Int32 = 0

        // SAFETY: The cipher lives until we return. GCM writes as many bytes as it reads, and none in its final step.
        let cipher = unsafe makeCipher(to: .decrypt, key: key, nonce: nonce, context: context)
        defer { unsafe EVP_CIPHER_CTX_free(cipher) }
        require(unsafe EVP_CipherUpdate(cipher, &plaintext, &written, ciphertext, Int32(ciphertext.count)) == 1)
        require(unsafe EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_SET_TAG, Int32(tagSize), &tag) == 1)
        let isAuthentic = unsafe EVP_CipherFinal_ex(cipher, &plaintext, &written) == 1

        return isAuthentic ? plaintext : nil
    }

    /// Creates and initializes a cipher context.
    ///
    /// The caller must free it.
    private static func makeCipher(
        to direction: Direction,
        key: [UInt8],
        nonce: [UInt8],
        context: String
    ) -> OpaquePointer? {
        precondition(key.count == keySize, "AES-256 needs a 32-byte key")

        // SAFETY: OpenSSL expects a 32-byte key and a 12-byte nonce, and both arrays have those sizes.
        let cipher = unsafe EVP_CIPHER_CTX_new()
        require(unsafe cipher != nil)
        require(unsafe EVP_CipherInit_ex(cipher, EVP_aes_256_gcm(), nil, key, nonce, direction.rawValue) == 1)

        // Input without an output buffer is authenticated, but not encrypted.
        var written: Int32 = 0
        require(unsafe EVP_CipherUpdate(cipher, nil, &written, context, Int32(context.utf8.count)) == 1)
        return unsafe cipher
    }
}

// MARK: AES-CBC

extension Crypto {
    /// The size of an AES block or initialization vector, in bytes.
    package static let blockSize = 16

    /// Encrypts whole blocks with AES-256-CBC, without padding.
    ///
    /// CBC does not detect tampering with the ciphertext, so use it only where a protocol requires it.
    package static func encryptCBC(_ blocks: [UInt8], key: [UInt8], iv: [UInt8]) -> [UInt8] {
        runCBC(to: .encrypt, blocks, key: key, iv: iv)
    }

    /// Decrypts the output of `encryptCBC`, or returns nil if the ciphertext does not consist of whole blocks.
    package static func decryptCBC(_ ciphertext: [UInt8], key: [UInt8], iv: [UInt8]) -> [UInt8]? {
        guard ciphertext.count.isMultiple(of: blockSize) else { return nil }
        return runCBC(to: .decrypt, ciphertext, key: key, iv: iv)
    }

    private static func runCBC(to direction: Direction, _ input: [UInt8], key: [UInt8], iv: [UInt8]) -> [UInt8] {
        precondition(key.count == keySize && iv.count == blockSize, "AES-256-CBC needs a 32-byte key and a 16-byte IV")
        precondition(input.count.isMultiple(of: blockSize), "CBC without padding needs whole blocks")
        var output = [UInt8](repeating: 0, count: input.count)
        var written: Int32 = 0

        // SAFETY: The cipher lives until we return. Without padding, it writes as many bytes as it reads.
        let cipher = unsafe EVP_CIPHER_CTX_new()
        require(unsafe cipher != nil)
        defer { unsafe EVP_CIPHER_CTX_free(cipher) }
        require(unsafe EVP_CipherInit_ex(cipher, EVP_aes_256_cbc(), nil, key, iv, direction.rawValue) == 1)
        require(unsafe EVP_CIPHER_CTX_set_padding(cipher, 0) == 1)
        require(unsafe EVP_CipherUpdate(cipher, &output, &written, input, Int32(input.count)) == 1)
        return output
    }
}
