import Basics
import FoundationEssentials
import Testing

@testable import Callbacks

@Suite struct CipherTests {
    @Test(arguments: Vector.all)
    func `encryption and decryption match the test vectors`(vector: Vector) throws {
        let cipher = try #require(CallbackCipher(aesKey: Secret(vector.aesKey)))
        let message = Array(vector.message.utf8)

        #expect(cipher.encrypt(message, for: vector.receiver, random: Array(vector.random.utf8)) == vector.ciphertext)
        #expect(cipher.decrypt(vector.ciphertext) == .init(message: message, receiver: Array(vector.receiver.utf8)))
    }

    @Test func `a reply is signed the same way as a push`() {
        let parts = ["1713424427", "415670741", Vector.reply.ciphertext]

        #expect(CallbackKeys(token: "AAAAA").signature(of: parts) == "1b9339964ed2e271e7c7b6ff2b0ef902fc94dea1")
    }

    @Test(arguments: [
        // The length exceeds the data.
        (length: [0xFF, 0xFF, 0xFF, 0xFF], padding: [UInt8](repeating: 12, count: 12)),
        ([0, 0, 0, 1], [UInt8](repeating: 12, count: 12)),
        // The padding overlaps the length field, or is longer than the data.
        ([0, 0, 13, 13], [UInt8](repeating: 13, count: 12)),
        ([0, 0, 0, 0], [UInt8](repeating: 33, count: 12)),
        // The padding is zero, or its bytes differ.
        ([0, 0, 0, 0], [UInt8](repeating: 0, count: 12)),
        ([0, 0, 0, 0], [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]),
    ])
    func `decryption fails on an invalid length or padding`(length: [UInt8], padding: [UInt8]) throws {
        let cipher = try #require(CallbackCipher(aesKey: Secret(Vector.weChatKey)))
        let zeros = [UInt8](repeating: 0, count: 16)
        let ciphertext = Crypto.encryptCBC(zeros + length + padding, key: zeros + zeros, iv: zeros)

        #expect(cipher.decrypt(Data(ciphertext).base64EncodedString()) == nil)
    }

    @Test(arguments: ["", "AAAA", "not Base64", "=", "AAAAAAAAAAAAAAAAAAAAAA=="])
    func `decryption fails on malformed ciphertext`(text: String) throws {
        let cipher = try #require(CallbackCipher(aesKey: Secret(Vector.weChatKey)))

        #expect(cipher.decrypt(text) == nil)
    }
}
