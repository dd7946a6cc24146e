import Basics
import KeeperMessages

extension Reader {
    /// The variables that the commands and the tests read by themselves.
    private static let otherVariables = [
        "WXKEEPER_URL", "WXKEEPER_KEY", "WXKEEPER_LANG", "WXKEEPER_STRICT", "WXKEEPER_LONG", "WXKEEPER_SDKS",
        "WXKEEPER_BENCHMARK", "WXKEEPER_PROGRAM",
    ]

    /// The value of a variable; only variables that are asked for count as known.
    func variable(_ name: String) -> String? {
        knownVariables.insert(name)
        return environment[name]
    }

    /// Warns of each `WXKEEPER_…` variable that nothing has asked for.
    func warnOfUnknownVariables() {
        let known = knownVariables.sorted() + Self.otherVariables
        let ours = environment.keys.filter { $0.hasPrefix("WXKEEPER_") && !isFromKubernetes($0) }

        for name in ours.sorted() where !known.contains(name) {
            // A name with a suffix, such as WXKEEPER_REDIS_URL, is too far off to be found as a misspelling.
            let withoutSuffix = known.first { name.hasPrefix($0) }
            let suggestion = withoutSuffix ?? Suggestion.closest(to: name, among: known)
            warnings.append(Problem(.unknownVariable(suggestion: suggestion), source: name.printable(limit: 64)))
        }
    }

    /// For a service that is called wxkeeper, Kubernetes sets `WXKEEPER_SERVICE_HOST`, `WXKEEPER_PORT` and the like.
    private func isFromKubernetes(_ name: String) -> Bool {
        if name.contains("_PORT_") || name.contains("_SERVICE_") { return true }
        return name.hasSuffix("_PORT") && environment[name]?.hasPrefix("tcp:") == true
    }
}
