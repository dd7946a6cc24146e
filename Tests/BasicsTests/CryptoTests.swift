import Basics
import Testing

struct CryptoTests {
    @Test func `hashes match FIPS 180`() {
        #expect(Crypto.sha1("abc".utf8).hex == "a9993e364706816aba3e25717850c26c9cd0d89d")
        #expect(Crypto.sha256("abc".utf8).hex == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")
        #expect(Crypto.sha256([]).hex == "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855")
    }

    @Test func `HMAC matches RFC 4231, and derived keys RFC 5869`() {
        let code = Crypto.hmac("what do ya want for nothing?".utf8, key: "Jefe".utf8)
        #expect(code.hex == "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843")
        #expect(Crypto.hmac([], key: []).hex == "b613679a0814d9ec772f95d778c35fc5ff1697c493715653c6c712144292c5ad")
        let key = Crypto.deriveKey(from: repeatElement(0x0B, count: 22), purpose: "")
        #expect(key.hex == "8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d")
        #expect(key != Crypto.deriveKey(from: repeatElement(0x0B, count: 22), purpose: "pass"))
    }

    @Test func `AES-GCM opens test case 14 of its specification`() throws {
        let zeros = [UInt8](repeating: 0, count: 32)
        let sealed = try #require([UInt8](hex: "cea7403d4d606b6e074ec5d3baf39d18d0d1c8a799996bf0265b98b5d48ab919"))
        #expect(Crypto.open(Array(zeros[..<12]) + sealed, key: zeros, context: "") == Array(zeros[..<16]))
    }

    @Test(arguments: ["", "a token"]) func `a sealed value opens only unchanged, with its key and context`(text: String)
    {
        let key = Crypto.randomBytes(32)
        let sealed = Crypto.seal(text.utf8, key: key, context: "a")
        #expect(Crypto.open(sealed, key: key, context: "a") == Array(text.utf8))
        #expect(sealed != Crypto.seal(text.utf8, key: key, context: "a"))
        #expect(Crypto.open(sealed, key: key, context: "b") == nil)
        #expect(Crypto.open(sealed, key: Crypto.randomBytes(32), context: "a") == nil)
        for index in sealed.indices {
            var changed = sealed
            changed[index] ^= 1
            #expect(Crypto.open(changed, key: key, context: "a") == nil)
            #expect(Crypto.open(sealed[..<index], key: key, context: "a") == nil)
            #expect(!Crypto.isEqual(changed, sealed) && !Crypto.isEqual(sealed[..<index], sealed))
        }
    }
}
