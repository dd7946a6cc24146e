import ArgumentParser
import Localization

struct StepDownCommand: AsyncParsableCommand {
    private struct Reply: Decodable {
        let leader: String
        let tookMs: Int
    }

    static let configuration = CommandConfiguration(
        commandName: "step-down",
        abstract: Localized(en: "Transfer leadership to another node.", zh: "把 leader 切换到其他节点。").translated
    )

    @OptionGroup var node: RemoteOptions

    func run() async throws {
        let response = try await node.post("/operate/step-down")
        try node.print(response) { (reply: Reply) in
            RemotePhrase.tookOver(node: reply.leader, milliseconds: reply.tookMs).translated
        }
    }
}
