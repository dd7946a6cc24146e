import Basics
import CurlClient
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperMessages

/// Words alarms for a chat robot or a program, and posts them.
struct Webhook {
    /// In bytes; WeCom's robots accept 2048.
    static let longestText = 2000
    private static let mostNames = 5
    private static let mostListed = 100
    private static let timeout = Duration.seconds(5)

    let settings: AlarmSettings
    /// `wechat.proxy`; only WeCom's robots are on a host of WeChat's.
    let proxy: Secret?
    /// Nil for a single node.
    let cluster: String?
    let node: NodeName
    let app: @Sendable (AppID) -> App?

    /// As many of the first groups as fit into one message, and at least one.
    func fitting(_ groups: [AlarmGroup]) -> [AlarmGroup] {
        let tooMany = groups.indices.dropFirst().first { last in
            text(of: Array(groups[...last]), more: .max).utf8.count > Self.longestText
        }
        return Array(groups.prefix(tooMany ?? groups.count))
    }

    /// Posts one message, once; `more` counts the alarms that did not fit.
    ///
    /// No error shows any part of the URL.
    func post(_ groups: [AlarmGroup], more: Int) async throws(Message) {
        let failure: String?
        do {
            let (url, body) = try message(groups, more: more, at: .now)
            let headers = ["Content-Type": "application/json; charset=utf-8"]
            var request = CurlRequest(url, method: "POST", headers: headers, body: body)
            request.responseLimit = 1 << 20
            if settings.format == .wecom { request.proxy = proxy }
            let response = try await CurlClient.shared.send(request, timeout: Self.timeout)
            failure = self.failure(status: response.status, body: response.body)
        } catch {
            failure = (error as? CurlError).map { "\($0.cause)" } ?? "URL"
        }
        if let failure { throw Message.webhookFailed(error: failure) }
    }

    /// Robots answer 200 even to a message that they drop; WeCom and DingTalk then set `errcode`, Feishu `code`.
    func failure(status: Int, body: [UInt8]) -> String? {
        guard (200..<300).contains(status) else { return "HTTP \(status)" }
        let reply = JSON.Object(body)
        guard let code = reply?.integer("errcode") ?? reply?.integer("code") else {
            return settings.format == .json ? nil : "HTTP \(status), errcode missing"
        }
        // With `json` the URL may be a robot's by mistake, or a program's that repeats the HTTP status.
        return code == 0 || settings.format == .json && (1..<300).contains(code) ? nil : "errcode \(code)"
    }

    func message(_ groups: [AlarmGroup], more: Int, at date: Date) throws -> (url: HTTPURL, body: [UInt8]) {
        var url = try HTTPURL(settings.webhook.reveal())
        let text = String(utf8: text(of: groups, more: more).utf8.prefix(Self.longestText))
        let seconds = Int(date.timeIntervalSince1970)
        switch settings.format {
        case .json: return (url, JSON.encode(document(groups, more: more, text: text)))
        case .wecom, .dingtalk:
            // DingTalk signs "milliseconds\nsecret" with the secret.
            if let secret = settings.secret?.reveal() {
                let sign = Crypto.hmac("\(seconds)000\n\(secret)".utf8, key: secret.utf8)
                url = url.appending(query: [("timestamp", "\(seconds)000"), ("sign", Data(sign).base64EncodedString())])
            }
            return (url, Array(#"{"msgtype":"text","text":{"content":\#(JSON.quoted(text))}}"#.utf8))
        case .feishu:
            // Feishu signs an empty message with the key "seconds\nsecret".
            let sign = settings.secret.map { Data(Crypto.hmac([], key: "\(seconds)\n\($0.reveal())".utf8)) }
            let proof = sign.map { #""timestamp":"\#(seconds)","sign":"\#($0.base64EncodedString())","# } ?? ""
            return (url, Array(#"{\#(proof)"msg_type":"text","content":{"text":\#(JSON.quoted(text))}}"#.utf8))
        }
    }

    func text(of groups: [AlarmGroup], more: Int) -> String {
        var lines = [Localized.alarmTitle(cluster: cluster, node: node)]
        let blank = Localized(verbatim: "")
        for group in groups {
            // "No token" already gives the reason.
            let tokenless = groups.filter { $0.state == group.state && $0.alarms[0].kind == .noToken }
            let isRepeat = tokenless.contains { $0.alarms.map(\.credentialID) == group.alarms.map(\.credentialID) }
            if isRepeat, Subject(group.alarms[0]).kind == .failing { continue }
            let message = group.alarms[0].message
            lines += [blank, headline(of: group, saying: message)]
            guard group.state != .cleared, let advice = Localized.whatToDo(about: message) else { continue }
            if !lines.contains(advice) { lines.append(advice) }
        }
        if more > 0 { lines += [blank, .moreAlarms(count: more)] }
        return lines.map { $0.text(in: settings.language) }.joined(separator: "\n")
    }

    private func headline(of group: AlarmGroup, saying message: Message) -> Localized {
        let ids = group.alarms.compactMap(\.credentialID)
        let names = ids.prefix(Self.mostNames).map { app($0.app)?.label ?? $0.description }
        let apps = ids.isEmpty ? nil : Localized.appList(names, total: ids.count)
        return switch group.state {
        case .raised: .alarmRaised(message, apps: apps)
        case .lasting: .alarmLasting(message, apps: apps)
        case .cleared: .alarmCleared(message, apps: apps)
        }
    }

    /// The body of the format `json`.
    private struct Document: Encodable {
        struct Entry: Encodable {
            let state, kind, severity, summary: String
            let advice, appid, name: String?
            let errcode: Int?
        }

        let cluster: String?
        let node, text: String
        let alarms: [Entry]
        let more: Int
    }

    private func document(_ groups: [AlarmGroup], more: Int, text: String) -> Document {
        let entries = groups.flatMap { group in
            group.alarms.prefix(Self.mostListed).map { alarm in
                let message = alarm.message
                return Document.Entry(
                    state: group.state.rawValue,
                    kind: alarm.kind.rawValue,
                    severity: message.severity.rawValue,
                    summary: message.text(in: settings.language),
                    advice: message.advice(in: settings.language),
                    appid: alarm.credentialID?.description,
                    name: alarm.credentialID.flatMap { app($0.app) }?.name,
                    errcode: message.errcode
                )
            }
        }
        let unlisted = groups.flatMap(\.alarms).count - entries.count
        return Document(cluster: cluster, node: node.rawValue, text: text, alarms: entries, more: more + unlisted)
    }
}
