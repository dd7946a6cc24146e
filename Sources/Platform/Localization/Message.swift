import Basics

/// User-facing text for `errmsg`, the console, an alarm, the history or the log.
///
/// A message is only text, and never contains a secret. For control flow, use the underlying value, such as a
/// `FetchFailure` or a `StoreError`. Each module keeps its own messages in a `Messages` directory.
package struct Message: Error, Localizable, Hashable, Codable, Sendable {
    private static let maxQuoteBytes = 100

    /// Identifies the message in the log and in `/status`.
    ///
    /// Do not change a code, because users search and alert on it. In an alarm, it is the alarm's name.
    package var code: String
    package let severity: Severity
    /// What happened, without a full stop.
    package var summary: Localized
    /// Text from a caller's request, shown after the summary.
    ///
    /// It is kept apart so that it never reaches the webhook, where it could be a link or mention everyone.
    package var quote: String?
    /// What to do, starting with the first step.
    package var advice: Localized?
    /// The impact on callers, shown after the advice.
    ///
    /// Unlike the advice, it is not inherited from a `cause`.
    package let consequence: Localized?
    /// WeChat's `errcode`, if it gave one.
    package var errcode: Int?

    /// Creates a message.
    ///
    /// If there is a `cause`, its advice and errcode take precedence because they are more specific. The cause is not
    /// added to the summary automatically.
    package init(
        code: String,
        severity: Severity,
        summary: Localized,
        advice: Localized? = nil,
        consequence: Localized? = nil,
        quote: String? = nil,
        cause: Message? = nil
    ) {
        self.code = code
        self.severity = severity
        self.summary = summary
        self.quote = quote?.printable(limit: Self.maxQuoteBytes)
        self.advice = cause?.advice ?? advice
        self.consequence = consequence
        errcode = cause?.errcode
    }

    /// Returns the summary and the quote.
    ///
    /// This is also the text used when the message is interpolated into another.
    package func text(in language: Language = .english) -> String {
        quotingSummary.text(in: language)
    }

    /// The advice, followed by the consequence.
    package func advice(in language: Language = .english) -> String? {
        fullAdvice?.text(in: language)
    }

    /// The summary and the advice on one line, for `errmsg` and the log.
    package func sentence(in language: Language = .english) -> String {
        fullText.text(in: language)
    }

    /// The `sentence` in both languages.
    package var fullText: Localized { quotingSummary.followed(by: fullAdvice) }

    /// The advice and the consequence as one phrase.
    package var fullAdvice: Localized? { advice?.followed(by: consequence) ?? consequence }

    private var quotingSummary: Localized {
        guard let quote else { return summary }
        return Localized(en: "\(summary): \"\(quote)\"", zh: "\(summary)：“\(quote)”")
    }
}

extension Localized {
    /// Joins two clauses with the punctuation of each language.
    package func followed(by clause: Localized?) -> Localized {
        guard let clause else { return self }
        return Localized(en: "\(self); \(clause)", zh: "\(self)。\(clause)")
    }
}
