import ArgumentParser
import Localization

extension Language {
    /// The current user's language.
    static let user = Language(environment: ProcessEnvironment.variables)
}

extension Localized {
    /// The phrase in the user's language.
    var translated: String { text(in: .user) }
}

extension ArgumentHelp {
    init(en: Localized.Template, zh: Localized.Template, valueName: String? = nil) {
        self.init(Localized(en: en, zh: zh).translated, valueName: valueName)
    }
}
