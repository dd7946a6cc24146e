import ArgumentParser
import ClusterLab
import FoundationEssentials
import WeChatSimulator

struct PushCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "push",
        abstract: "Push a user's message to a callback URL as WeChat would, and print the response.",
        discussion: """
            The keys are read from CALLBACK_TOKEN and CALLBACK_AES_KEY. If CALLBACK_AES_KEY is not set, the push is \
            not encrypted.
            """
    )

    @Argument(help: "The callback URL.")
    var url: String

    @Argument(help: "The text of the message.")
    var text: String

    @Option(help: "Push to a WeCom app with this corpid.")
    var corpid: String?

    @Flag(help: "Send the push twice concurrently.")
    var overlap = false

    @Option(help: "Send a deliberately invalid push of the given kind.")
    var flaw: SimulatedPusher.Flaw?

    func run() async throws {
        let environment = ProcessInfo.processInfo.environment
        guard let token = environment["CALLBACK_TOKEN"] else { throw ValidationError("CALLBACK_TOKEN is not set") }
        let appid = String(url.split(separator: "/").last ?? "")
        let keys = SimulatedKeys(token: token, aesKey: environment["CALLBACK_AES_KEY"], receiver: corpid ?? appid)
        let options = SimulatedPusher.Options {
            $0.isWeCom = corpid != nil
            $0.overlaps = overlap
            $0.flaw = flaw
        }

        let message = SimulatedPusher.text(text, at: Int(Date.now.timeIntervalSince1970))
        switch try await SimulatedPusher(url: url, keys: keys).push(message, options) {
        case .success: print("success")
        case .reply(let reply): print(reply)
        case .unusableReply: throw LabError("cannot decrypt the reply")
        case .status(let status): throw LabError("HTTP \(status)")
        case .timedOut: throw LabError("all three attempts timed out after five seconds")
        }
    }
}

extension SimulatedPusher.Flaw: ExpressibleByArgument {}
