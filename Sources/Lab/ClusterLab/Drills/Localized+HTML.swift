import Localization

extension Localized {
    /// The escaped phrase in both languages, of which report.html shows one.
    var html: String {
        "<span lang='en'>\(escaped(in: .english))</span><span lang='zh'>\(escaped(in: .chinese))</span>"
    }

    private func escaped(in language: Language) -> String {
        text(in: language).replacing("&", with: "&amp;").replacing("<", with: "&lt;")
    }
}
