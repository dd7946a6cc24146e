/// The supported languages for user-facing text.
package enum Language: String, Codable, Sendable, CaseIterable {
    case english = "en"
    case chinese = "zh"

    /// The language of a locale or an `Accept-Language` header, such as `zh_CN.UTF-8` or `zh-CN,zh;q=0.9`.
    package init(tag: String?) {
        let isChinese = tag?.utf8.starts(with: "zh".utf8) == true
        self = isChinese ? .chinese : .english
    }

    /// Takes the language from `WXKEEPER_LANG` or, failing that, from the locale.
    ///
    /// Empty variables are ignored.
    package init(environment: [String: String]) {
        let tags = ["WXKEEPER_LANG", "LC_ALL", "LC_MESSAGES", "LANG"].compactMap { environment[$0] }
        self.init(tag: tags.first { !$0.isEmpty })
    }
}
