import Localization

extension Localized {
    /// The HTML-escaped text in both languages.
    ///
    /// The stylesheet in report.html hides one of them.
    var html: String {
        "<span lang='en'>\(escaped(in: .english))</span><span lang='zh'>\(escaped(in: .chinese))</span>"
    }

    private func escaped(in language: Language) -> String {
        text(in: language).replacing("&", with: "&amp;").replacing("<", with: "&lt;")
    }
}
