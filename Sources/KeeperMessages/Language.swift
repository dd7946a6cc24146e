import Basics
package import KeeperCore
package import Logging

/// The languages of everything that people read.
package enum Language: String, Codable, Sendable, CaseIterable {
    case english = "en"
    case chinese = "zh"

    fileprivate var separator: String { self == .chinese ? "。" : "; " }

    /// The language of a locale or an `Accept-Language` header, such as `zh_CN.UTF-8` or `zh-CN,zh;q=0.9`.
    package init(tag: String?) { self = tag?.utf8.starts(with: "zh".utf8) == true ? .chinese : .english }

    /// The language of `WXKEEPER_LANG` or else of the locale; an empty variable counts as unset.
    package init(environment: [String: String]) {
        let tags = ["WXKEEPER_LANG", "LC_ALL", "LC_MESSAGES", "LANG"].compactMap { environment[$0] }
        self.init(tag: tags.first { !$0.isEmpty })
    }
}

/// How urgently a trouble needs a person.
package enum Severity: String, Codable, Comparable, Sendable {
    case info, warning, critical

    package static func < (left: Self, right: Self) -> Bool { left != right && (left == .info || right == .critical) }
}

extension Trouble {
    /// The severity in its row of the table.
    package var severity: Severity { Message.all[code]?.severity ?? .warning }

    /// What happened, without a full stop; the bare code if it comes from a newer node and has no row here.
    package func text(in language: Language = .english) -> String {
        let text = Message.all[code].map { fill($0[language].text, language) } ?? code
        guard let errcode else { return text }
        let reference = fill("errcode \(errcode)<, rid {rid}>", language)
        return language == .chinese ? "\(text)（\(reference)）" : "\(text) (\(reference))"
    }

    /// What to do and, if the trouble halts renewal, what that means for callers.
    package func advice(in language: Language = .english) -> String? {
        guard let remedy = remedy(in: language) else { return nil }
        guard Message.all[code]?.haltsRenewal == true else { return remedy }
        return remedy + language.separator + Trouble("renewal-halted").text(in: language)
    }

    /// That of the `cause` takes precedence, since it is more specific.
    private func remedy(in language: Language) -> String? {
        cause?.remedy(in: language) ?? Message.all[code]?[language].advice.map { fill($0, language) }
    }

    /// What happened and what to do, on one line, for `errmsg` and the log.
    package func sentence(in language: Language = .english) -> String {
        [text(in: language), advice(in: language)].compactMap(\.self).joined(separator: language.separator)
    }

    /// Fills a template in one pass, so that an argument is never taken for a placeholder.
    private func fill(_ template: String, _ language: Language) -> String {
        var (result, rest) = ([UInt8](), template.utf8[...])
        var optional = (start: 0, isComplete: true)
        while let byte = rest.popFirst() {
            switch Unicode.Scalar(byte) {
            case "<": optional = (result.count, true)
            case ">": if !optional.isComplete { result.removeSubrange(optional.start...) }
            case "{":
                let name = rest.prefix { $0 != UInt8(ascii: "}") }
                rest = rest.dropFirst(name.count + 1)
                let argument = self[String(decoding: name, as: UTF8.self)]
                if argument == nil { optional.isComplete = false }
                result += (argument?.text(in: language) ?? "?").utf8
            default: result.append(byte)
            }
        }
        return String(decoding: result, as: UTF8.self)
    }
}

extension Trouble.Argument {
    /// The argument as it appears in a sentence; durations are rounded to one unit.
    package func text(in language: Language) -> String {
        switch self {
        case .text(let text): return text.withoutControls()
        case .trouble(let trouble): return trouble.text(in: language)
        case .duration(let duration):
            let seconds = (duration.milliseconds + 999) / 1000
            let (size, english, chinese): (Int64, String, String) =
                seconds < 120 ? (1, "s", "秒") : seconds < 7200 ? (60, "min", "分钟") : (3600, "h", "小时")
            return "\((seconds + size / 2) / size) \(language == .chinese ? chinese : english)"
        }
    }
}

extension Logger {
    /// Logs a trouble in English, with its code and at the level of its severity.
    package func log(_ trouble: Trouble, metadata: Metadata = [:]) {
        let level: Level = trouble.severity == .info ? .notice : trouble.severity == .warning ? .warning : .error
        log(level: level, "\(trouble.sentence())", metadata: metadata.merging(["code": "\(trouble.code)"]) { $1 })
    }
}

/// One row of `messageTable`.
struct Message {
    static let all: [String: Message] = {
        var lines = messageTable.split(separator: "\n").filter { !$0.hasPrefix("#") }[...]
        var all: [String: Message] = [:]
        while let head = lines.popFirst()?.split(separator: " ").map(String.init) {
            let wordings = [lines.popFirst(), lines.popFirst()].map { line in
                let parts = (line ?? "").split(separator: "|").map { String($0).trimmed }
                return (text: parts.first ?? "", advice: parts.dropFirst().first)
            }
            all[head.first ?? ""] = Message(
                severity: head.last.flatMap(Severity.init) ?? .info,
                haltsRenewal: head.contains("halts"),
                wordings: wordings
            )
        }
        return all
    }()

    let severity: Severity
    let haltsRenewal: Bool
    let wordings: [(text: String, advice: String?)]

    subscript(language: Language) -> (text: String, advice: String?) { wordings[language == .english ? 0 : 1] }
}
