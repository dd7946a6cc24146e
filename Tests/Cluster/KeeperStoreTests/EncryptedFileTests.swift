import Basics
import KeeperStore
import Storage
import TestSupport
import Testing

@Suite(.throttled) struct EncryptedFileTests {
    @Test func `a re-encrypted file no longer needs the old secret`() async throws {
        try await Sandbox.with { sandbox in
            let file = { EncryptedFile("file", in: sandbox.path, keyring: $0) }
            #expect(await file(Keyring(Secret("old"))).write([1]))

            await file(Keyring(Secret("new"), secondary: [Secret("old")])).reencrypt()

            #expect(file(Keyring(Secret("new"))).read() == [1])
            #expect(file(Keyring(Secret("old"))).read() == [])
        }
    }
}
