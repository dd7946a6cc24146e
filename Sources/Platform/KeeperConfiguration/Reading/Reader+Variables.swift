import Basics

extension Reader {
    /// Variables that the commands and the tests read directly.
    private static let otherVariables = [
        "WXKEEPER_URL", "WXKEEPER_KEY", "WXKEEPER_CA_FILE", "WXKEEPER_LANG", "WXKEEPER_STRICT", "WXKEEPER_LONG",
        "WXKEEPER_SDKS", "WXKEEPER_COSTS", "WXKEEPER_PROGRAM",
    ]

    /// Returns the value of an environment variable, and marks its name as known.
    func variable(_ name: String) -> String? {
        let isFirstUse = knownVariables.insert(name).inserted
        guard let value = environment[name] else { return nil }

        if isFirstUse, let hint = Self.hint(about: value.trimmed) {
            addHint(hint, aboutVariable: name)
        }
        return value
    }

    func addHint(_ hint: ProblemText, aboutVariable name: String) {
        hints.append(Problem(hint, source: name.printable(limit: 64)))
    }

    /// Adds a hint for every variable that seems to be meant for us, but was never read.
    func hintAtIgnoredVariables() {
        let known = knownVariables.sorted() + Self.otherVariables

        for name in environment.keys.sorted() where !known.contains(name) {
            let intended = Self.intendedName(of: name)
            if knownVariables.contains(intended), environment[intended] == nil {
                addHint(.garbledVariable, aboutVariable: intended)
            } else if name.hasPrefix("WXKEEPER_"), !isFromKubernetes(name) {
                addHint(Self.hint(aboutUnknown: name, known: known), aboutVariable: name)
            }
        }
    }

    private static func hint(about value: String) -> ProblemText? {
        if let syntax = ForeignSyntax(inValue: value) { return syntax.explanation }

        // Chinese text, such as an app's name, has full-width punctuation on purpose.
        let isChinese = value.unicodeScalars.contains(where: \.properties.isUnifiedIdeograph)
        guard !isChinese, Lookalikes.first(in: value) != nil else { return nil }
        // The value may have a password in it, so do not say which character it is.
        return .lookalikeInVariable
    }

    private static func hint(aboutUnknown name: String, known: [String]) -> ProblemText {
        // Many Docker images read NAME_FILE. Suggesting NAME would make the path the secret.
        if known.contains(where: { $0 + "_FILE" == name }) { return .fileVariable }

        // A name with an extra suffix, such as WXKEEPER_REDIS_URL, is too different to be detected as a typo.
        let withoutSuffix = known.first { name.hasPrefix($0) }
        return .unknownVariable(suggestion: withoutSuffix ?? Suggestion.closest(to: name, among: known))
    }

    /// The name in upper case, without the `export`, spaces and invisible characters that some `.env` loaders keep.
    private static func intendedName(of name: String) -> String {
        String(utf8: name.trimmingPrefix("export ").utf8.filter(\.isVisible)).uppercased()
    }

    /// Kubernetes sets `WXKEEPER_SERVICE_HOST`, `WXKEEPER_PORT` and similar variables for a service named wxkeeper.
    private func isFromKubernetes(_ name: String) -> Bool {
        if name.contains("_PORT_") || name.contains("_SERVICE_") { return true }
        return name.hasSuffix("_PORT") && environment[name]?.hasPrefix("tcp:") == true
    }
}
