import Basics

extension WeChatReply {
    private static let maxErrmsgBytes = 2000
    private static let requestIDBytes = 20...64

    /// The id under which the support of WeChat or WeCom can find a request that has failed.
    ///
    /// WeChat writes `rid: 6aac005a-01bfdbee-79769285`, and WeCom `hint: [1576065934_28_e0fae07666aa6463]`. Unlike
    /// `ErrorText`, this is cheap enough for every call. It takes nothing but such a run of hexadecimal digits.
    package var requestID: String? {
        guard errcode != 0, let errmsg = members.string("errmsg") else { return nil }
        let text = Array(errmsg.utf8.suffix(Self.maxErrmsgBytes))
        guard let start = Self.end(of: "rid: ", in: text) ?? Self.end(of: "hint: [", in: text) else { return nil }
        let word = text[start...].prefix { $0.isAlphanumeric || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "_") }
        let hasForm = word.allSatisfy { !$0.isAlphanumeric || $0.asciiLowercased <= UInt8(ascii: "f") }
        return hasForm && Self.requestIDBytes.contains(word.count) ? String(utf8: word) : nil
    }

    /// The last occurrence counts, because the text before it may quote the caller.
    private static func end(of label: String, in text: [UInt8]) -> Int? {
        let label = Array(label.utf8)
        let start = text.indices.last { text[$0] == label[0] && text[$0...].starts(with: label) }
        return start.map { $0 + label.count }
    }
}
