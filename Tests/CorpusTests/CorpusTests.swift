import Foundation
import KeeperCore
import NIOCore
import Testing

@testable import KeeperConfiguration
@testable import KeeperHTTP
@testable import RedisStore
@testable import WeChatAPI

/// Gives each parser the files in `Corpus`: typical inputs, extreme ones, and those that once broke it.
@Suite struct CorpusTests {
    @Test(arguments: try Input.all(in: "configuration"))
    func configurationErrorsArePlainLinesWithoutSecrets(input: Input) {
        guard let text = try? InvisibleMarks.text(of: Data(input.bytes)) else { return }
        let secret = "k3b9x7q2m5w8r4t6"
        let surroundings = ConfigurationReader.Surroundings(
            environment: { $0 == "SECRET" ? secret : nil }, readSecretFile: { _ in secret },
            readCertificateFile: { _ throws(SecretFileFailure) in throw SecretFileFailure(reason: "no such file") },
            hostName: { "host-1" }, variableNames: ["SECRET"])
        let lines =
            switch ConfigurationReader.read(.init(name: "test.yaml", text: text), in: surroundings) {
            case .success(let outcome): outcome.warnings.map(\.description)
            case .failure(let failure): failure.problems.map(\.description)
            }
        for line in lines { expectPlain(line, without: secret) }
    }

    /// The first line of each file is the HTTP status.
    @Test(arguments: try Input.all(in: "wechat-replies"))
    func weChatRepliesGiveAUsableTokenOrAPlainError(input: Input) {
        let (secret, status) = ("5ecd0a1b2c3d4e5f60718293a4b5c6d7", Int(input.firstLine) ?? 200)
        for parse in [TokenReply.outcome(status:body:hiding:), TicketReply.outcome] {
            switch parse(status, input.rest, [secret]) {
            case .issued(let token, let life):
                #expect(status == 200 && life > .zero && life <= .seconds(30 * 86_400))
                #expect(!token.secret.isEmpty && token.secret.utf8.allSatisfy { (0x21...0x7E).contains($0) })
            case .refused(let refusal): expectPlain(refusal.trouble.summary, without: secret)
            case .notSent(let trouble), .unknown(let trouble, _): expectPlain(trouble.summary, without: secret)
            }
        }
        switch ProbeReply.outcome(status: status, body: input.rest, hiding: [secret]) {
        case .alive, .dead: #expect(status == 200)
        case .refused(let refusal): expectPlain(refusal.trouble.summary, without: secret)
        case .inconclusive(let trouble): expectPlain(trouble.summary, without: secret)
        }
    }

    @Test(arguments: try Input.all(in: "redis-replies"))
    func redisRepliesDoNotDependOnHowTheyAreSplit(input: Input) {
        /// A final nil stands for a protocol error.
        func decode(splitAt cut: Int) -> [RedisReply?] {
            let decoder = RedisReplyDecoder()
            var replies: [RedisReply?] = []
            do {
                for piece in [input.bytes[..<cut], input.bytes[cut...]] {
                    try decoder.feed(ByteBuffer(bytes: piece))
                    while let reply = try decoder.next() { replies.append(reply) }
                }
            } catch {
                replies.append(Optional.none)
            }
            return replies
        }
        for cut in input.bytes.indices { #expect(decode(splitAt: cut) == decode(splitAt: 0)) }
    }

    /// The first line of each file is the `Content-Type`.
    @Test(arguments: try Input.all(in: "request-bodies"))
    func requestBodiesGiveNoEmptyOrOversizedFields(input: Input) {
        let body = ByteBuffer(bytes: input.rest)
        let fields = DropInFields(lenient: body, type: input.firstLine)
        for name in ["appid", "secret", "grant_type", "access_token", "type"] { #expect(fields[name] != "") }
        if let token = try? RefreshFields.form.fields(in: body).staleToken() {
            #expect((1...RefreshFields.longestToken).contains(token.secret.utf8.count))
        }
    }

    private func expectPlain(_ line: String, without secret: String) {
        #expect(!line.contains(secret))
        #expect(!line.unicodeScalars.contains { $0.properties.generalCategory == .control })
    }
}

/// One file of the corpus.
struct Input: CustomTestStringConvertible {
    let testDescription: String
    let bytes: [UInt8]

    var firstLine: String { String(decoding: bytes.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self) }
    var rest: [UInt8] { Array(bytes.drop { $0 != UInt8(ascii: "\n") }.dropFirst()) }

    static func all(in name: String) throws -> [Input] {
        let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Corpus/\(name)")
        return try FileManager.default.contentsOfDirectory(atPath: folder.path).map {
            Input(testDescription: $0, bytes: try [UInt8](Data(contentsOf: folder.appending(path: $0))))
        }
    }
}
