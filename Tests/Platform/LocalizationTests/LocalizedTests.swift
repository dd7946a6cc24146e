import Localization
import Testing

@Suite struct LocalizedTests {
    @Test func `a nested phrase uses the language of the outer one`() {
        let inner = Localized(en: "no answer", zh: "响应超时")
        let outer = Localized(en: "failed: \(inner)", zh: "失败：\(inner)")

        #expect(outer.text(in: .english) == "failed: no answer")
        #expect(outer.text(in: .chinese) == "失败：响应超时")
    }

    @Test(arguments: [
        (Duration.milliseconds(1), "1 s", "1 秒"),
        (.seconds(119), "119 s", "119 秒"),
        (.seconds(120), "2 min", "2 分钟"),
        (.seconds(150), "3 min", "3 分钟"),
        (.seconds(7200), "2 h", "2 小时"),
    ])
    func `a duration is rounded to one unit`(time: Duration, english: String, chinese: String) {
        let phrase = Localized(en: "\(time)", zh: "\(time)")

        #expect(phrase.text(in: .english) == english)
        #expect(phrase.text(in: .chinese) == chinese)
    }

    @Test func `an interpolated string is truncated to 300 bytes`() {
        let long = String(repeating: "x", count: 999)

        #expect(Localized(en: "[\(long)]", zh: "").text(in: .english) == "[\(long.prefix(300))]")
    }

    @Test func `an interpolated string cannot inject line breaks or bidi overrides`() {
        let hostile = "a\nb\u{202E}<商城>"

        #expect(Localized(en: "\(hostile)", zh: "").text(in: .english) == "a b <商城>")
    }

    @Test func `verbatim text is not truncated`() {
        let lines = String(repeating: "line\n", count: 100)

        #expect(Localized(en: "\(verbatim: lines)", zh: "").text(in: .english) == lines)
    }

    @Test(arguments: [("SET", "denied (SET)"), (nil, "denied")])
    func `a nil value omits its prefix and suffix`(command: String?, expected: String) {
        let phrase = Localized(en: "denied\(optional: command, prefix: " (", suffix: ")")", zh: "")

        #expect(phrase.text(in: .english) == expected)
    }

    @Test func `an empty variable does not hide the locale`() {
        #expect(Language(environment: ["WXKEEPER_LANG": "", "LANG": "zh_CN.UTF-8"]) == .chinese)
    }

    @Test func `a sentence joins the summary and the advice`() {
        let summary = Localized(en: "method not allowed", zh: "请求方法不对")
        let advice = Localized(en: "use POST", zh: "请使用 POST")
        let message = Message(code: "wrong-method", severity: .info, summary: summary, advice: advice)

        #expect(message.sentence(in: .english) == "method not allowed; use POST")
        #expect(message.sentence(in: .chinese) == "请求方法不对。请使用 POST")
    }
}
