import ArgumentParser
import Basics
import Callbacks
import Localization

struct PushCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "push",
        abstract: Localized(en: "Send a test message to an app's subscribers.", zh: "向应用的订阅方发送一条测试消息。").translated,
        discussion: Localized(
            en: """
                Subscribers see a text message from the user wxkeeper-test. Needs an admin key. Exits with status 1 if \
                a delivery fails, or if no subscriber takes text messages.
                """,
            zh: "订阅方会收到用户 wxkeeper-test 发来的文本消息。需要管理员密钥。有投递失败，或者没有订阅方接收文本消息时，退出码为 1。"
        ).translated
    )

    private static let columns = [Localized(en: "SUBSCRIBER", zh: "订阅方"), Localized(en: "RESULT", zh: "结果")]

    @Argument(help: ArgumentHelp(en: "The appid.", zh: "应用的 appid。"))
    var appid: String

    @Argument(help: ArgumentHelp(en: "The text of the message.", zh: "消息内容。"))
    var text: String

    @Option(help: ArgumentHelp(en: "The format set in WeChat's console: xml or json.", zh: "微信后台设置的数据格式：xml 或 json。"))
    var format = "xml"

    @OptionGroup var node: RemoteOptions

    func run() async throws {
        let response = try await node.post("/admin/push", body: ["appid": appid, "text": text, "format": format])
        try node.print(response, describe: describe)

        let document: TestPushDocument = try node.body(of: response)
        let results = Set(document.subscribers.map(\.result))
        if results.contains(.failed) || results == [.filtered] { throw ExitCode.failure }
    }

    private func describe(_ document: TestPushDocument) -> String {
        var table = TextTable(columns: Self.columns)
        for delivery in document.subscribers {
            table.add(delivery.id, result(of: delivery).translated.withoutControls())
        }
        let heading = Localized(en: "Test message from node \(document.node):", zh: "节点 \(document.node) 的测试结果：")
        return heading.translated + "\n" + table.text
    }

    private func result(of delivery: TestPushDocument.Delivery) -> Localized {
        let reply = delivery.reply.map(Localized.init(verbatim:))
        let error = delivery.error.map(Localized.init(verbatim:))
        switch delivery.result {
        case .delivered:
            return Localized(
                en: "delivered\(optional: reply, prefix: "; reply: ")",
                zh: "已送达\(optional: reply, prefix: "，回复：")"
            )
        case .queued:
            return Localized(en: "queued until the subscriber pulls it", zh: "已入队，等待订阅方拉取")
        case .filtered:
            return Localized(en: "not sent, because its types do not include text", zh: "未发送：types 不包含 text")
        case .failed:
            return Localized(en: "FAILED: \(optional: error)", zh: "失败：\(optional: error)")
        }
    }
}
