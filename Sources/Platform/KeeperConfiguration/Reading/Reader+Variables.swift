import Basics

extension Reader {
    /// Variables that the commands and the tests read directly.
    private static let otherVariables = [
        "WXKEEPER_URL", "WXKEEPER_KEY", "WXKEEPER_CA_FILE", "WXKEEPER_LANG", "WXKEEPER_STRICT", "WXKEEPER_LONG",
        "WXKEEPER_SDKS", "WXKEEPER_COSTS", "WXKEEPER_PROGRAM",
    ]

    /// Returns the value of an environment variable, and marks its name as known.
    func variable(_ name: String) -> String? {
        knownVariables.insert(name)
        return environment[name]
    }

    /// Warns about every `WXKEEPER_…` variable that was never read.
    func warnAboutUnknownVariables() {
        let known = knownVariables.sorted() + Self.otherVariables
        let ours = environment.keys.filter { $0.hasPrefix("WXKEEPER_") && !isFromKubernetes($0) }

        for name in ours.sorted() where !known.contains(name) {
            // A name with an extra suffix, such as WXKEEPER_REDIS_URL, is too different to be detected as a typo.
            let withoutSuffix = known.first { name.hasPrefix($0) }
            let suggestion = withoutSuffix ?? Suggestion.closest(to: name, among: known)
            warnings.append(Problem(.unknownVariable(suggestion: suggestion), source: name.printable(limit: 64)))
        }
    }

    /// Kubernetes sets `WXKEEPER_SERVICE_HOST`, `WXKEEPER_PORT` and similar variables for a service named wxkeeper.
    private func isFromKubernetes(_ name: String) -> Bool {
        if name.contains("_PORT_") || name.contains("_SERVICE_") { return true }
        return name.hasSuffix("_PORT") && environment[name]?.hasPrefix("tcp:") == true
    }
}
