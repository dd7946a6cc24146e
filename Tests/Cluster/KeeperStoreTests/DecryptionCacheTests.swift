import Basics
import Storage
import Testing

@testable import KeeperStore

@Suite struct DecryptionCacheTests {
    private let keyring = Keyring(Secret("the-secret-of-the-cluster-in-this-test"))
    private let cache: DecryptionCache<String, [Int]>
    private let first: String

    init() {
        cache = DecryptionCache(keyring: keyring)
        first = keyring.encryptJSON([1], context: "version 1")
        _ = cache.decrypt(first, context: "version 1", from: "record")
    }

    @Test func `a value that has changed is decrypted again`() {
        let second = keyring.encryptJSON([2], context: "version 1")

        #expect(cache.decrypt(second, context: "version 1", from: "record") == [2])
    }

    @Test func `a known value is rejected under another context`() {
        #expect(cache.decrypt(first, context: "version 2", from: "record") == nil)
    }
}
