import ArgumentParser
import Localization

extension Language {
    /// The language of the user who runs the command.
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
