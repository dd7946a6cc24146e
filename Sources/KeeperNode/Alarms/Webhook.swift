import Basics
import CurlClient
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperMessages

/// Posts alarms to a chat robot or a program.
struct Webhook {
    private static let timeout = Duration.seconds(5)
    private static let maxResponseBytes = 1 << 20

    let formatter: AlarmFormatter
    private let settings: AlarmSettings
    private let proxy: Secret?

    /// Nil if the configuration has no section `alarms`.
    init?(_ configuration: Configuration, directory: CurrentDirectory) {
        guard let settings = configuration.alarms else { return nil }
        self.settings = settings
        // The proxy is meant for WeChat's hosts, and only WeCom's robots are on one of those.
        proxy = settings.format == .wecom ? configuration.wechat.proxy : nil
        formatter = AlarmFormatter(
            language: settings.language,
            cluster: configuration.cluster?.name,
            node: configuration.node.id,
            directory: directory
        )
    }

    /// Posts one message, once.
    ///
    /// No error shows the path or the query of the URL, because they contain the robot's key.
    func post(_ batch: AlarmFormatter.Batch) async throws(Message) {
        let response: CurlResponse
        do {
            response = try await CurlClient.shared.send(request(for: batch, at: .now), timeout: Self.timeout)
        } catch {
            // A `CurlError` quotes no more of a URL than its host and port.
            throw .webhookFailed(error: "\(error)")
        }

        if let failure = failure(status: response.status, body: response.body) {
            throw .webhookFailed(error: failure)
        }
    }

    /// The request in the configured format, signed if there is a secret.
    func request(for batch: AlarmFormatter.Batch, at date: Date) -> CurlRequest {
        let unixSeconds = Int(date.timeIntervalSince1970)
        var url = settings.webhook
        let body: [UInt8]

        switch settings.format {
        case .json:
            body = JSON.encode(formatter.document(of: batch))
        case .wecom:
            body = textMessage(of: batch)
        case .dingtalk:
            url = signedForDingTalk(url, at: unixSeconds)
            body = textMessage(of: batch)
        case .feishu:
            let signature = feishuSignatureMembers(at: unixSeconds)
            let text = JSON.quoted(formatter.text(of: batch))
            body = Array(#"{\#(signature)"msg_type":"text","content":{"text":\#(text)}}"#.utf8)
        }

        let headers = ["Content-Type": "application/json; charset=utf-8"]
        var request = CurlRequest(url, method: "POST", headers: headers, body: body)
        request.responseLimit = Self.maxResponseBytes
        request.proxy = proxy
        return request
    }

    /// Why a response means that the message was not delivered; nil if it was.
    ///
    /// Robots answer 200 even to a message that they drop. WeCom and DingTalk then set `errcode`, and Feishu `code`.
    /// We look for those in the format `json` too, because its URL may be a robot's by mistake.
    func failure(status: Int, body: [UInt8]) -> String? {
        guard (200..<300).contains(status) else { return "HTTP \(status)" }

        let isProgram = settings.format == .json
        let reply = JSON.Object(body)
        guard let code = reply?.integer("errcode") ?? reply?.integer("code") else {
            return isProgram ? nil : "HTTP \(status), errcode missing"
        }

        // Many programs repeat the HTTP status in `code`.
        let isSuccess = isProgram ? (0..<300).contains(code) : code == 0
        return isSuccess ? nil : "errcode \(code)"
    }

    /// The body that the robots of both WeCom and DingTalk take.
    private func textMessage(of batch: AlarmFormatter.Batch) -> [UInt8] {
        let text = JSON.quoted(formatter.text(of: batch))
        return Array(#"{"msgtype":"text","text":{"content":\#(text)}}"#.utf8)
    }

    /// DingTalk signs "milliseconds\nsecret" with the secret, and expects the signature in the query.
    private func signedForDingTalk(_ url: HTTPURL, at unixSeconds: Int) -> HTTPURL {
        guard let secret = settings.secret?.reveal() else { return url }
        let timestamp = String(unixSeconds * 1000)
        let signature = Data(Crypto.hmac("\(timestamp)\n\(secret)".utf8, key: secret.utf8))
        return url.appending(query: [("timestamp", timestamp), ("sign", signature.base64EncodedString())])
    }

    /// Feishu signs an empty message with the key "seconds\nsecret", and expects the signature in the body.
    private func feishuSignatureMembers(at unixSeconds: Int) -> String {
        guard let secret = settings.secret?.reveal() else { return "" }
        let signature = Data(Crypto.hmac([], key: "\(unixSeconds)\n\(secret)".utf8))
        return #""timestamp":"\#(unixSeconds)","sign":"\#(signature.base64EncodedString())","#
    }
}
