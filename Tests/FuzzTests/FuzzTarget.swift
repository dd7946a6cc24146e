import Basics
import FoundationEssentials
import HTTPServer
import HTTPTypes
import KeeperConfiguration
import KeeperCore
import NIOCore
import WeChatAPI

@testable import Callbacks
@testable import CurlClient
@testable import Gateway
@testable import KeeperStore
@testable import RedisClient

/// A parser that handles untrusted input.
///
/// It must never crash, hang or run out of memory.
enum FuzzTarget: String, CaseIterable {
    case parameters
    case gatewayTarget = "gateway-target"
    case gatewayBody = "gateway-body"
    case json
    case callback
    case callbackCipher = "callback-cipher"
    case configuration
    case redisReply = "redis-reply"
    case redisRecord = "redis-record"
    case weChatReply = "wechat-reply"

    private static let environment = ["S": "k3b9x7q2m5w8r4t6"]
    private static let directory = try? Directory(
        Configuration(yaml: configurationSeed, environment: environment, directory: "/nonexistent")
    )

    /// Parses `input`, and returns whether the parser accepted it.
    ///
    /// Traps if the result breaks one of the parser's guarantees, because libFuzzer only notices crashes.
    @discardableResult
    func run(_ input: [UInt8]) -> Bool {
        switch self {
        case .parameters: parseParameters(input)
        case .gatewayTarget: parseGatewayTarget(input)
        case .gatewayBody: parseGatewayBody(input)
        case .json: parseJSON(input)
        case .callback: parseCallback(input)
        case .callbackCipher: decryptCallback(input)
        case .configuration: parseConfiguration(input)
        case .redisReply: (try? parseRedisReplies(input)) != nil
        case .redisRecord: parseRedisRecord(input)
        case .weChatReply: parseWeChatReply(input)
        }
    }

    private func parseParameters(_ input: [UInt8]) -> Bool {
        let query = RequestParameters(query: input[...])
        let encoded = Form.encode(query.pairs)
        let reparsed = RequestParameters(query: ArraySlice(encoded.utf8))
        precondition(Form.encode(reparsed.pairs).hasSameBytes(as: encoded), "encoding changes the parameters")

        let body = try? RequestParameters(query: RequestParameters(), method: .post, body: input)
        return body?["appid"] != nil
    }

    private func parseGatewayTarget(_ input: [UInt8]) -> Bool {
        let pathBytes = input.prefix { $0 != UInt8(ascii: "?") }
        let path = WeChatPath(String(utf8: pathBytes))
        precondition(WeChatPath(path.text).pattern == path.pattern, "the sent path differs from the checked one")

        let fields =
            QueryField.all(in: RequestParameters(query: ArraySlice(input.dropFirst(pathBytes.count + 1)))) ?? []
        for field in fields {
            precondition(field.encoded.utf8.allSatisfy(\.isVisible), "a parameter can break the request line")
        }
        return path.isPlain
    }

    private func parseGatewayBody(_ input: [UInt8]) -> Bool {
        guard let directory = Self.directory else { return false }
        return (try? input.withoutCredentials(knownTo: directory)) != nil
    }

    private func parseJSON(_ input: [UInt8]) -> Bool {
        _ = try? JSON.decode([String: [String]].self, from: input)

        let text = String(utf8: input)
        let object = JSON.Object("{\"text\":\(JSON.quoted(text))}".utf8)
        precondition(object?.string("text")?.hasSameBytes(as: text) == true, "quoting changes the text")

        return JSON.Object(input) != nil
    }

    private func parseCallback(_ input: [UInt8]) -> Bool {
        _ = CiphertextScanner.ciphertext(in: input)
        precondition(MessageHead(of: input).type.utf8.allSatisfy(\.isVisible), "the type is not safe to log")
        return Envelope.isWellFormed(input)
    }

    /// Encrypts the input first, since random ciphertext would hardly ever pass the padding check.
    private func decryptCallback(_ input: [UInt8]) -> Bool {
        guard let cipher = CallbackCipher(aesKey: Secret(String(repeating: "A", count: 43))) else { return false }
        _ = cipher.decrypt(String(utf8: input))

        let zeroKey = [UInt8](repeating: 0, count: 32)
        let wholeBlocks = Array(input.dropLast(input.count % Crypto.blockSize))
        let ciphertext = Crypto.encryptCBC(wholeBlocks, key: zeroKey, iv: Array(zeroKey.prefix(Crypto.blockSize)))
        return cipher.decrypt(Data(ciphertext).base64EncodedString()) != nil
    }

    private func parseConfiguration(_ input: [UInt8]) -> Bool {
        do {
            _ = try Configuration(yaml: String(utf8: input), environment: Self.environment, directory: "/nonexistent")
            return true
        } catch {
            for problem in error.problems {
                precondition(problem.description.utf8.allSatisfy { $0 >= 0x20 }, "an error has a control character")
            }
            return false
        }
    }

    private func parseRedisReplies(_ input: [UInt8]) throws {
        let decoder = RedisReplyDecoder()
        try decoder.feed(ByteBuffer(bytes: input))
        while let reply = try decoder.next() {
            let tick = try TickResult(ScriptReply(reply, connectionID: 1).result)
            _ = try tick.records.map(StoredRecord.init)
        }
    }

    private func parseRedisRecord(_ input: [UInt8]) -> Bool {
        let record = try? JSON.decode(Record.self, from: input)
        let member = try? JSON.decode(NodeStatus.self, from: input)
        return record != nil || member != nil
    }

    private func parseWeChatReply(_ input: [UInt8]) -> Bool {
        var response = CurlResponse()
        response.status = 200
        response.body = input
        response.isComplete = true
        guard let reply = WeChatReply(response) else { return false }

        _ = reply.requestID
        _ = reply.rejection(for: App(id: AppID("wx1"), secret: Secret("k3b9x7q2m5w8r4t6")), token: nil)
        return true
    }
}
