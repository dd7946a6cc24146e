import Basics
import Storage
import Testing

@Suite struct KeyringTests {
    private let old = Keyring(Secret("old")).derived(for: "a")
    private let new = Keyring(Secret("new")).derived(for: "a")
    private let both = Keyring(Secret("new"), secondary: [Secret("old")]).derived(for: "a")

    @Test func `each purpose derives a different key`() {
        let other = Keyring(Secret("new")).derived(for: "b")

        #expect(other.decrypt(new.encrypt([1], context: "c"), context: "c") == nil)
        #expect(other.hmac([1]) != new.hmac([1]))
    }

    @Test func `a secondary secret can be used to decrypt`() {
        let encrypted = old.encrypt([1], context: "c")

        #expect(both.decrypt(encrypted, context: "c") == [1])
        #expect(both.secondary?.decrypt(encrypted, context: "c") == [1])
        #expect(both.primary.decrypt(encrypted, context: "c") == nil)
    }

    @Test func `only text that needs a secondary secret is re-encrypted`() throws {
        let text = try #require(both.reencrypted(base64: old.encryptToBase64([1], context: "c"), context: "c"))

        #expect(new.decrypt(base64: text, context: "c") == [1])
        #expect(both.reencrypted(base64: text, context: "c") == nil)
    }

    @Test func `decrypted JSON cannot crash the decoder`() {
        let json = "[1" + String(repeating: "0", count: 170) + "e-153]"
        let numbers: [Int]? = new.decryptJSON(new.encryptToBase64(json.utf8, context: "c"), context: "c")

        #expect(numbers == nil)
    }

    @Test func `only the primary secret encrypts and signs`() {
        #expect(new.decrypt(both.encrypt([1], context: "c"), context: "c") == [1])
        #expect(both.hmac([1]) == new.hmac([1]))
    }
}
