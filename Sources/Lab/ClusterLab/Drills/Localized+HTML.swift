import Localization

extension Localized {
    /// The phrase in both languages, escaped; report.html shows one of them.
    var html: String {
        "<span lang='en'>\(escaped(in: .english))</span><span lang='zh'>\(escaped(in: .chinese))</span>"
    }

    private func escaped(in language: Language) -> String {
        text(in: language).replacing("&", with: "&amp;").replacing("<", with: "&lt;")
    }
}
