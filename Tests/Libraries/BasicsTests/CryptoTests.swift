import Basics
import Testing

struct CryptoTests {
    @Test func `hashes match FIPS 180`() {
        #expect(Crypto.sha1("abc".utf8).hex == "a9993e364706816aba3e25717850c26c9cd0d89d")
        #expect(Crypto.sha256("abc".utf8).hex == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")
        #expect(Crypto.sha256([]).hex == "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855")
    }

    @Test func `HMAC matches RFC 4231`() {
        let code = Crypto.hmac("what do ya want for nothing?".utf8, key: "Jefe".utf8)
        #expect(code.hex == "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843")
    }

    @Test func `HMAC with an empty key does not reuse the previous key`() {
        _ = Crypto.hmac([], key: "another key".utf8)
        #expect(Crypto.hmac([], key: []).hex == "b613679a0814d9ec772f95d778c35fc5ff1697c493715653c6c712144292c5ad")
    }

    @Test func `derived keys match RFC 5869, and differ by purpose`() {
        let secret = [UInt8](repeating: 0x0B, count: 22)
        let key = Crypto.deriveKey(from: secret, purpose: "")
        #expect(key.hex == "8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d")
        #expect(key != Crypto.deriveKey(from: secret, purpose: "pass"))
    }

    @Test func `AES-GCM decrypts test case 14 of its specification`() throws {
        let key = [UInt8](repeating: 0, count: 32)
        let nonce = [UInt8](repeating: 0, count: 12)
        let ciphertext = try #require([UInt8](hex: "cea7403d4d606b6e074ec5d3baf39d18"))
        let tag = try #require([UInt8](hex: "d0d1c8a799996bf0265b98b5d48ab919"))

        let plaintext = Crypto.decrypt(nonce + ciphertext + tag, key: key, context: "")
        #expect(plaintext == [UInt8](repeating: 0, count: 16))
    }

    @Test(arguments: ["", "a token"])
    func `decryption requires the unmodified ciphertext, its key and its context`(text: String) {
        let key = Crypto.randomBytes(32)
        let encrypted = Crypto.encrypt(text.utf8, key: key, context: "a")

        #expect(Crypto.decrypt(encrypted, key: key, context: "a") == Array(text.utf8))
        #expect(Crypto.decrypt(encrypted, key: key, context: "b") == nil)
        #expect(Crypto.decrypt(encrypted, key: Crypto.randomBytes(32), context: "a") == nil)
        for index in encrypted.indices {
            var changed = encrypted
            changed[index] ^= 1
            #expect(Crypto.decrypt(changed, key: key, context: "a") == nil)
            #expect(Crypto.decrypt(encrypted[..<index], key: key, context: "a") == nil)
        }
    }

    @Test(arguments: ["", "a token"])
    func `encrypting twice produces different ciphertexts`(text: String) {
        let key = Crypto.randomBytes(32)
        #expect(Crypto.encrypt(text.utf8, key: key, context: "a") != Crypto.encrypt(text.utf8, key: key, context: "a"))
    }

    @Test func `secrets are equal only if their length and all bytes match`() {
        let secret = Crypto.randomBytes(32)
        #expect(Crypto.isEqual(secret, secret))
        for index in secret.indices {
            var changed = secret
            changed[index] ^= 1
            #expect(!Crypto.isEqual(changed, secret))
            #expect(!Crypto.isEqual(secret[..<index], secret))
        }
    }
}
