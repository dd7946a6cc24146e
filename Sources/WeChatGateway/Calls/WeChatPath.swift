import Basics
import KeeperConfiguration
import KeeperMessages

/// One of WeChat's paths, and what the gateway does with it.
///
/// The path is rebuilt from its words, so WeChat reads exactly what we have looked up.
struct WeChatPath {
    /// What we put into a call, or why we refuse it.
    enum Treatment {
        /// The app's token, for a client that can `call`.
        case token
        /// The answer holds a credential that outlives the client's key, so its `calls` must list the whole path.
        case tokenIfNamed
        /// The AppSecret, for a client that can `login`.
        case appSecret
        /// Nothing. The request has no key, so it must come from the address of a client with this right.
        case nothing(Client.Right, to: Server)
        case refused(Refusal)
    }

    enum Server { case weChat, weCom }

    /// Why a path is never passed on.
    enum Refusal {
        case takesSecret, resetsQuota, revealsToken

        func message(path: String, client: String?) -> Message {
            switch self {
            case .takesSecret: .pathTakesSecret(path, client: client)
            case .resetsQuota: .pathResetsQuota(path, client: client)
            case .revealsToken: .pathRevealsToken(path, client: client)
            }
        }
    }

    /// The first row that matches decides; a path without a row gets the token.
    private static let table = [
        Row("/sns/jscode2session", .appSecret),
        Row("/sns/oauth2/access_token", .appSecret),

        // The token in these is a user's, and a group robot has a key of its own.
        Row("/sns/userinfo", .nothing(.login, to: .weChat)),
        Row("/sns/auth", .nothing(.login, to: .weChat)),
        Row("/sns/oauth2/refresh_token", .nothing(.login, to: .weChat)),
        Row("/cgi-bin/webhook/", .nothing(.call, to: .weCom)),

        Row("/sns/", .refused(.takesSecret)),
        Row("/donut/code2verifyinfo", .refused(.takesSecret)),
        Row("/cgi-bin/component/", .refused(.takesSecret)),
        Row("/cgi-bin/service/", .refused(.takesSecret)),
        Row("/cgi-bin/openhw/get_", .refused(.takesSecret)),
        Row("/cgi-bin/clear_quota", .refused(.resetsQuota)),
        Row("/cgi-bin/openapi/quota/clear", .refused(.resetsQuota)),
        // The drop-in routes answer the usual spellings of the next five.
        Row("/cgi-bin/token", .refused(.revealsToken)),
        Row("/cgi-bin/stable_token", .refused(.revealsToken)),
        Row("/cgi-bin/gettoken", .refused(.revealsToken)),
        Row("/cgi-bin/ticket/", .refused(.revealsToken)),
        Row("/cgi-bin/get_jsapi_ticket", .refused(.revealsToken)),
        Row("/cgi-bin/corpgroup/corp/gettoken", .refused(.revealsToken)),
        Row("/cgi-bin/openapi/rid/", .refused(.revealsToken)),  // The URL of an earlier request, token included.

        Row("/tcb/getqcloudtoken", .tokenIfNamed),  // Keys for Tencent Cloud.
        Row("/tcb/getcodesecret", .tokenIfNamed),  // The key that protects the code of cloud functions.
        Row("/tcb/getfuncconfig", .tokenIfNamed),  // Their environment variables.
        Row("/tcb/getuploadsignature", .tokenIfNamed),  // This and the next four: the right to write to cloud storage.
        Row("/tcb/uploadfile", .tokenIfNamed),
        Row("/tcb/describeextensionuploadinfo", .tokenIfNamed),
        Row("/componenttcb/uploadfile", .tokenIfNamed),
        Row("/componenttcb/staticuploadfile", .tokenIfNamed),
        Row("/wxa/getsnticket", .tokenIfNamed),  // A device's ticket.
        Row("/cgi-bin/corp/apply_mass_call_ticket", .tokenIfNamed),
        Row("/cgi-bin/account/fastregister", .tokenIfNamed),  // The authorization code of a new Mini Program.
        Row("/wxa/security/getorderpathinfo", .tokenIfNamed),  // The password of a test account.
    ]

    /// What an SDK asks for first, and so where a wrong base URL shows.
    private static let firstCalls = [
        "/cgi-bin/token", "/cgi-bin/stable_token", "/cgi-bin/gettoken", "/cgi-bin/ticket/getticket",
        "/cgi-bin/ticket/get", "/cgi-bin/get_jsapi_ticket", "/cgi-bin/webhook/send", "/sns/jscode2session",
        "/sns/oauth2/access_token",
    ]

    /// The beginnings of the paths that return a file which a user may have made.
    private static let downloads = ["/cgi-bin/media/get", "/cgi-bin/material/get_material"]

    /// The words, each after one slash.
    let text: String
    /// Whether it is short, and has nothing that a server might decode or resolve, such as `%2f` or `..`.
    let isPlain: Bool
    let segmentCount: Int
    let treatment: Treatment
    /// The row's path, which a message can quote even if a stranger sent the request.
    let pattern: String?

    init(_ path: String) {
        let words = Array(path.utf8).split(separator: UInt8(ascii: "/"))
        let text = words.map { "/" + String(utf8: $0) }.joined()
        let hasPlainWords = words.joined().allSatisfy { $0.isAlphanumeric || "_-".utf8.contains($0) }
        let isPlain = hasPlainWords && text.utf8.count <= 200
        let folded = Array(text.lowercased().utf8) + "/".utf8
        let row = Self.table.first { $0.matches(text, folded: folded, isPlain: isPlain) }
        self.text = text
        self.isPlain = isPlain
        segmentCount = words.count
        treatment = row?.treatment ?? .token
        pattern = row?.path
    }

    /// The path that was probably meant, if the base URL lacks a segment or a slash, or has an extra segment.
    var likelyMeant: String? {
        if hasPrefix("/cgi-bin/cgi-bin/"), !Self.firstCalls.contains(where: ends(in:)) {
            return "/cgi-bin/…"
        }
        return Self.firstCalls.first { known in
            guard !known.hasSameBytes(as: text) else { return false }
            let lacksPrefix = ["/cgi-bin", "/sns"].contains { known.hasSameBytes(as: $0 + text) }
            let lacksSlash = known.replacing("/cgi-bin/", with: "/cgi-bin").hasSameBytes(as: text)
            return lacksPrefix || lacksSlash || ends(in: known)
        }
    }

    /// Whether the response may be a user's file, whatever its headers say.
    var isDownload: Bool { Self.downloads.contains { text.lowercased().utf8.starts(with: $0.utf8) } }

    func hasPrefix(_ prefix: String) -> Bool { text.utf8.starts(with: prefix.utf8) }

    private func ends(in suffix: String) -> Bool { text.utf8.reversed().starts(with: suffix.utf8.reversed()) }

    private struct Row {
        /// In lower case.
        let path: String
        let treatment: Treatment

        init(_ path: String, _ treatment: Treatment) {
            self.path = path
            self.treatment = treatment
        }

        /// A row that permits takes one spelling; one that restricts takes whatever begins like it, in any case.
        func matches(_ text: String, folded: [UInt8], isPlain: Bool) -> Bool {
            switch treatment {
            case .appSecret, .nothing:
                let isFolder = path.utf8.last == UInt8(ascii: "/")
                return isPlain && (isFolder ? text.utf8.starts(with: path.utf8) : text.hasSameBytes(as: path))
            case .token, .tokenIfNamed, .refused:
                return folded.starts(with: path.utf8)
            }
        }
    }
}
