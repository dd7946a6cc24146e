import ArgumentParser
import Basics
import Glibc
import KeeperConfiguration
import Localization

/// A value that comes from an option, or else from a terminal prompt.
struct Prompt {
    private static let controlC: UInt8 = 3

    let message: Localized
    /// The hint that is shown after an invalid answer.
    let rule: Localized
    /// The option that answers the question, such as `--appid`.
    let option: String
    /// Nil if an answer is required.
    var defaultAnswer: String?
    var isHidden = false

    /// Parses `given`, or prompts until the user enters a valid answer.
    ///
    /// - Throws: If `given` is invalid, or if an answer is required and there is no terminal.
    func answer<Value>(given: String?, parse: (String) -> Value?) throws -> Value {
        if given == nil, isatty(STDIN_FILENO) == 1 {
            return try askUntilValid(parse)
        }

        guard let text = given ?? defaultAnswer else {
            throw CommandError(.usage, InitPhrase.requiredWithoutTerminal(option: option))
        }
        guard let value = parse(text) else { throw CommandError(.usage, CommandPhrase.invalidValue(in: option, rule)) }
        return value
    }

    func answer(given: String?, isValid: (String) -> Bool) throws -> String {
        try answer(given: given, parse: { isValid($0) ? $0 : nil })
    }

    private func askUntilValid<Value>(_ parse: (String) -> Value?) throws -> Value {
        while true {
            guard let typed = readAnswer()?.trimmed else { throw ExitCode.failure }

            // `getpass` turns the terminal's signals off, and returns Ctrl-C as a character.
            if typed.utf8.contains(Self.controlC) { throw ExitCode.failure }

            let text = typed.isEmpty ? defaultAnswer : typed
            if let value = text.flatMap(parse) {
                return value
            }
            Terminal.error("  " + rule.translated)
        }
    }

    /// Reads a line, or returns nil at end of input.
    private func readAnswer() -> String? {
        var label = message.translated
        if let defaultAnswer, !defaultAnswer.isEmpty {
            label += " [\(defaultAnswer)]"
        }
        label += ": "

        if isHidden {
            // SAFETY: `getpass` returns a null-terminated string in a static buffer. We copy it immediately.
            guard let typed = unsafe getpass(label) else { return nil }
            return unsafe String(cString: typed)
        }
        Terminal.write(label, to: STDERR_FILENO)
        return readLine()
    }
}

extension Prompt {
    /// Reads an AppSecret from `file` (`-` for standard input), or prompts for it if `file` is nil.
    static func appSecret(from file: String?) throws -> String {
        let given = try file.map { try Secret(file: $0, source: "--secret-file") }
        let prompt = Prompt(
            message: InitPhrase.secretPrompt,
            rule: InitPhrase.secretRule,
            option: "--secret-file",
            isHidden: true
        )
        return try prompt.answer(given: given?.reveal(), isValid: ValueRules.allowsAppSecret)
    }

    /// Prompts for the AppSecret of an app without a token, and returns nil if the answer is empty.
    static func optionalAppSecret(given: String? = nil) throws -> String? {
        let prompt = Prompt(
            message: InitPhrase.optionalSecretPrompt,
            rule: InitPhrase.secretRule,
            option: "--secret-file",
            defaultAnswer: "",
            isHidden: true
        )
        let secret = try prompt.answer(given: given) { $0.isEmpty || ValueRules.allowsAppSecret($0) }
        return secret.isEmpty ? nil : secret
    }
}
