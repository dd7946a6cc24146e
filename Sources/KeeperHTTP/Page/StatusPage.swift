internal import Crypto
internal import Foundation
internal import KeeperCore
internal import Mustache

/// The page at `GET /`: how the cluster is and what has happened, for people, in Chinese and in English.
///
/// It is whole as it comes. A small script keeps it up to date, by taking over what is different in a newer one;
/// without scripts the browser loads it again. It loads nothing from anywhere. Everything in it is escaped, since the
/// words of a trouble come from outside.
package struct StatusPage: Sendable {
    /// So many changes of who leads are shown, and as many of tokens.
    static let mostEntries = 10
    /// So many are read: orders may stand between the last change of who leads and now.
    static let entriesRead = 50

    /// Made when it is first asked for, and once: to read its templates takes a while.
    static let shared = StatusPage()

    private let templates: [Language: MustacheTemplate]
    /// Allows the page's own style and script, known by their hashes, and nothing else.
    let contentSecurityPolicy: String

    private init() {
        templates = Dictionary(uniqueKeysWithValues: Language.allCases.map { ($0, Self.template(in: $0)) })
        contentSecurityPolicy = [
            "default-src 'none'", "style-src '\(Self.hash(of: Self.style + Self.layout))'",
            "script-src '\(Self.hash(of: Self.script))'", "connect-src 'self'", "img-src data:", "base-uri 'none'",
            "form-action 'self'", "frame-ancestors 'none'",
        ].joined(separator: "; ")
    }

    /// The page that shows `status`, as it was at `date`.
    /// - Parameter history: nil if Redis does not tell it.
    func render(
        _ status: NodeStatus, _ measured: Measurements, _ history: History?, for visit: Visit, at date: Date
    ) -> String {
        templates[visit.language]?.render(StatusView(status, measured, history, for: visit, at: date)) ?? ""
    }

    /// Of each pair `[[English|中文]]` one side.
    private static func template(in language: Language) -> MustacheTemplate {
        let text = html.replacing(/\[\[([^|\]]*)\|([^\]]*)\]\]/) { pair in
            Phrase(String(pair.1), String(pair.2))[language]
        }
        precondition(!text.contains("[["), "a word of the page has no translation")
        do {
            return try MustacheTemplate(string: text)
        } catch {
            preconditionFailure("the status page's template is wrong: \(error)")
        }
    }

    private static func hash(of text: String) -> String {
        "sha256-" + Data(SHA256.hash(data: Data(text.utf8))).base64EncodedString()
    }
}
