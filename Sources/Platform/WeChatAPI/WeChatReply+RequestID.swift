import Basics

extension WeChatReply {
    private static let maxErrmsgBytes = 2000
    private static let requestIDBytes = 20...64

    /// The ID that WeChat or WeCom support needs to find a failed request.
    package var requestID: String? {
        guard errcode != 0, let errmsg = members.string("errmsg") else { return nil }
        return Self.requestID(in: errmsg)
    }

    /// Extracts WeChat's `rid: 6aac005a-01bfdbee-79769285` or WeCom's `hint: [1576065934_28_e0fae07666aa6463]`.
    static func requestID(in errmsg: String) -> String? {
        let text = Array(errmsg.utf8.suffix(Self.maxErrmsgBytes))
        guard let start = Self.end(of: "rid: ", in: text) ?? Self.end(of: "hint: [", in: text) else { return nil }
        let word = text[start...].prefix { $0.isAlphanumeric || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "_") }
        let isWellFormed = word.allSatisfy { !$0.isAlphanumeric || $0.asciiLowercased <= UInt8(ascii: "f") }
        return isWellFormed && Self.requestIDBytes.contains(word.count) ? String(utf8: word) : nil
    }

    /// The index after the last occurrence of `label`.
    ///
    /// Earlier ones may be quoted from the caller's request.
    private static func end(of label: String, in text: [UInt8]) -> Int? {
        let label = Array(label.utf8)
        let start = text.indices.last { text[$0] == label[0] && text[$0...].starts(with: label) }
        return start.map { $0 + label.count }
    }
}
