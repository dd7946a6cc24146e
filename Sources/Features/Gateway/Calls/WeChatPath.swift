import Basics
import KeeperConfiguration
import Localization

/// One of WeChat's paths, and what the gateway does with it.
///
/// The path is rebuilt from its segments, so WeChat reads exactly what we have looked up.
struct WeChatPath {
    /// What we put into a call, or why we refuse it.
    enum Treatment {
        /// The app's token, for a client that can `call`.
        case token
        /// The app's token, if the client's `calls` list the whole path.
        ///
        /// The answer holds a credential that would outlive the client's key.
        case tokenIfNamed
        /// The AppSecret, for a client that can `login`.
        case appSecret
        /// Nothing. The request has no key, so it must come from the address of a client with this right.
        case keyless(Client.Right, to: Server)
        case refused(Refusal)
    }

    enum Server {
        case weChat
        case weCom
    }

    /// Why a path is never passed on.
    enum Refusal {
        case takesSecret
        case resetsQuota
        case revealsToken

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
        Row("/sns/userinfo", .keyless(.login, to: .weChat)),
        Row("/sns/auth", .keyless(.login, to: .weChat)),
        Row("/sns/oauth2/refresh_token", .keyless(.login, to: .weChat)),
        Row("/cgi-bin/webhook/", .keyless(.call, to: .weCom)),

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

    /// The beginnings of the paths that return a file which a user may have made, in lower case.
    private static let downloads = ["/cgi-bin/media/get", "/cgi-bin/material/get_material"]
    private static let maxPlainBytes = 200
    private static let slash = UInt8(ascii: "/")

    /// The path with exactly one slash before each segment, and none at the end.
    let text: String
    /// Whether the path is short, and has nothing that a server might decode or resolve, such as `%2f` or `..`.
    let isPlain: Bool
    let segmentCount: Int
    let treatment: Treatment
    /// The path of the row that matched, which a message can quote even if a stranger sent the request.
    let pattern: String?

    /// The bytes of `text` in lower case, with a final slash so that `/sns` begins like `/sns/`.
    private let folded: [UInt8]

    init(_ path: String) {
        let segments = Array(path.utf8).split(separator: Self.slash)
        var bytes: [UInt8] = []
        bytes.reserveCapacity(path.utf8.count + 1)
        for segment in segments {
            bytes.append(Self.slash)
            bytes.append(contentsOf: segment)
        }
        let isPlain = bytes.count <= Self.maxPlainBytes && bytes.allSatisfy(Self.isPlain)

        var folded = bytes.map { $0.asciiLowercased }
        folded.append(Self.slash)

        // Nobody knows which spellings WeChat takes for the same path. So a row that restricts matches all that begins
        // like it, in any case, and a row that permits matches only a plain path that is spelled exactly like it.
        let row = Self.table.first { row in
            if row.restricts {
                return folded.starts(with: row.bytes)
            }
            return isPlain && row.matchesExactly(bytes)
        }

        self.text = String(utf8: bytes)
        self.isPlain = isPlain
        self.segmentCount = segments.count
        self.treatment = row?.treatment ?? .token
        self.pattern = row?.path
        self.folded = folded
    }

    /// Whether the response may be a user's file, whatever its headers say.
    var isDownload: Bool { Self.downloads.contains { folded.starts(with: $0.utf8) } }

    func hasPrefix(_ prefix: String) -> Bool { text.utf8.starts(with: prefix.utf8) }

    private static func isPlain(_ byte: UInt8) -> Bool {
        byte.isAlphanumeric || byte == slash || byte == UInt8(ascii: "_") || byte == UInt8(ascii: "-")
    }

    private struct Row {
        /// The path in lower case; one that ends in a slash stands for all paths below it.
        let path: String
        let bytes: [UInt8]
        let treatment: Treatment

        init(_ path: String, _ treatment: Treatment) {
            self.path = path
            self.bytes = Array(path.utf8)
            self.treatment = treatment
        }

        /// False if the row sends the AppSecret, or lets a call without a key through.
        var restricts: Bool {
            switch treatment {
            case .token, .tokenIfNamed, .refused: true
            case .appSecret, .keyless: false
            }
        }

        func matchesExactly(_ candidate: [UInt8]) -> Bool {
            let isFolder = bytes.last == WeChatPath.slash
            return isFolder ? candidate.starts(with: bytes) : candidate == bytes
        }
    }
}

// MARK: Wrong base URLs

extension WeChatPath {
    /// What an SDK asks for first, and so where a wrong base URL shows.
    private static let firstCalls = [
        "/cgi-bin/token", "/cgi-bin/stable_token", "/cgi-bin/gettoken", "/cgi-bin/ticket/getticket",
        "/cgi-bin/ticket/get", "/cgi-bin/get_jsapi_ticket", "/cgi-bin/webhook/send", "/sns/jscode2session",
        "/sns/oauth2/access_token",
    ]

    /// The first calls, by what arrives if the base URL lacks their first segment or the slash after it.
    private static let firstCallsByMisspelling: [String: String] = {
        var calls: [String: String] = [:]
        for call in firstCalls {
            // For `/cgi-bin/gettoken`, these are `/gettoken` and `/cgi-bingettoken`.
            let rest = call.split(separator: "/", maxSplits: 1)[1]
            calls["/\(rest)"] = call
            if call.hasPrefix("/cgi-bin/") {
                calls["/cgi-bin\(rest)"] = call
            }
        }
        return calls
    }()

    /// The path that was probably meant, if the base URL lacks a segment or a slash, or has an extra segment.
    var likelyMeant: String? {
        // Only a plain path is sure to be cheap to hash, and every misspelling is plain.
        if isPlain, let call = Self.firstCallsByMisspelling[text] {
            return call
        }
        if let call = Self.firstCalls.first(where: hasExtraSegments(before:)) {
            return call
        }
        return hasPrefix("/cgi-bin/cgi-bin/") ? "/cgi-bin/…" : nil
    }

    private func hasExtraSegments(before call: String) -> Bool {
        let isLonger = text.utf8.count > call.utf8.count
        return isLonger && text.utf8.reversed().starts(with: call.utf8.reversed())
    }
}
