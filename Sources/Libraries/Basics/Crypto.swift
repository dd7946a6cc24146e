import CCrypto

/// Hashes, HMAC and AES-GCM from libcrypto, which libcurl needs anyway.
package enum Crypto {
    private static let nonceSize = 12
    private static let tagSize = 16

    /// The 32 bytes of SHA-256.
    package static func sha256(_ message: some Sequence<UInt8>) -> [UInt8] { unsafe hash(Array(message), EVP_sha256()) }

    /// The 20 bytes of SHA-1; only for JS-SDK signatures and the names of Redis scripts.
    package static func sha1(_ message: some Sequence<UInt8>) -> [UInt8] { unsafe hash(Array(message), EVP_sha1()) }

    /// The 32 bytes of HMAC-SHA256; compare them with `isEqual`.
    package static func hmac(_ message: some Sequence<UInt8>, key: some Sequence<UInt8>) -> [UInt8] {
        let (message, key) = (Array(message), Array(key))
        var code = [UInt8](repeating: 0, count: 32)
        require(unsafe HMAC(EVP_sha256(), key, Int32(key.count), message, message.count, &code, nil) != nil)
        return code
    }

    /// A 32-byte key for one purpose: HKDF-SHA256 without a salt (RFC 5869).
    package static func deriveKey(from secret: some Sequence<UInt8>, purpose: String) -> [UInt8] {
        hmac(Array(purpose.utf8) + [1], key: hmac(secret, key: repeatElement(0, count: 32)))
    }

    /// Encrypts with AES-256-GCM under a 32-byte key; returns a random nonce, the ciphertext and the tag.
    package static func seal(_ message: some Sequence<UInt8>, key: [UInt8], context: String) -> [UInt8] {
        let nonce = randomBytes(nonceSize)
        let sealed = gcm(Array(message), key: key, nonce: nonce, context: context, tag: nil)
        require(sealed != nil)
        return nonce + (sealed ?? [])
    }

    /// Undoes `seal`; nil if the key, the context or any byte differs.
    package static func open(_ sealed: some Collection<UInt8>, key: [UInt8], context: String) -> [UInt8]? {
        guard sealed.count >= nonceSize + tagSize else { return nil }
        let (nonce, tag) = (Array(sealed.prefix(nonceSize)), Array(sealed.suffix(tagSize)))
        return gcm(
            Array(sealed.dropFirst(nonceSize).dropLast(tagSize)),
            key: key,
            nonce: nonce,
            context: context,
            tag: tag
        )
    }

    /// Random bytes that are fit for keys.
    package static func randomBytes(_ count: Int) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        require(unsafe RAND_bytes(&bytes, Int32(count)) == 1)
        return bytes
    }

    /// Compares in a time that depends only on the lengths.
    package static func isEqual(_ left: some Sequence<UInt8>, _ right: some Sequence<UInt8>) -> Bool {
        let (left, right) = (Array(left), Array(right))
        return unsafe left.count == right.count && CRYPTO_memcmp(left, right, left.count) == 0
    }

    private static func hash(_ message: [UInt8], _ algorithm: OpaquePointer) -> [UInt8] {
        var (digest, size) = ([UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE)), UInt32(0))
        require(unsafe EVP_Digest(message, message.count, &digest, &size, algorithm, nil) == 1)
        digest.removeLast(digest.count - Int(size))
        return digest
    }

    /// Decrypts and verifies if there is a tag; otherwise encrypts and appends one.
    private static func gcm(_ input: [UInt8], key: [UInt8], nonce: [UInt8], context: String, tag: [UInt8]?) -> [UInt8]?
    {
        precondition(key.count == 32, "AES-256 needs a 32-byte key")
        guard let cipher = unsafe EVP_CIPHER_CTX_new() else { return nil }
        defer { unsafe EVP_CIPHER_CTX_free(cipher) }
        let isSealing = tag == nil
        var (output, tag, size) = (input, tag ?? [UInt8](repeating: 0, count: tagSize), Int32(0))
        guard unsafe EVP_CipherInit_ex(cipher, EVP_aes_256_gcm(), nil, key, nonce, isSealing ? 1 : 0) == 1,
            unsafe EVP_CipherUpdate(cipher, nil, &size, context, Int32(context.utf8.count)) == 1,
            unsafe EVP_CipherUpdate(cipher, &output, &size, input, Int32(input.count)) == 1,
            unsafe isSealing || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_SET_TAG, Int32(tagSize), &tag) == 1,
            unsafe EVP_CipherFinal_ex(cipher, &output, &size) == 1,  // GCM writes no final block.
            unsafe !isSealing || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG, Int32(tagSize), &tag) == 1
        else { return nil }
        return isSealing ? output + tag : output
    }

    /// No input can fail here, and carrying on with a buffer of zeros would be worse than stopping.
    private static func require(_ succeeded: Bool) {
        if !succeeded { fatalError("libcrypto failed: it is out of memory, or openssl.cnf disables the algorithm") }
    }
}
