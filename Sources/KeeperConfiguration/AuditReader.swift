internal import KeeperHTTP

/// Reads where it is written down who did what, and how much of it.
struct AuditReader {
    /// The path of a file from the root of the machine, if one can be written there.
    let findPlace: (String) throws(SecretFileFailure) -> String
    let log: ProblemLog

    static let known = ["file", "reads", "size", "keep"]

    /// Nil if it is written nowhere.
    func audit(in root: ConfigurationSection) -> Configuration.Audit? {
        guard root.value("audit") != nil else { return nil }
        let section = root.section("audit", known: Self.known)
        let size = section.text("size", allowed: "a size with its unit (MB, GB), 1MB to 10GB") { text in
            Self.megabytes(text).flatMap { (1...10_000).contains($0) ? $0 : nil }
        }
        let keep = section.text("keep", allowed: "a number of files from 1 to 100") { text in
            Int(text).flatMap { (1...100).contains($0) ? $0 : nil }
        }
        let reads = section.choice("reads", default: AuditedReads.none)
        guard let file = file(in: section) else { return nil }
        return Configuration.Audit(
            file: file, reads: reads, megabytes: size ?? Configuration.defaultAuditSize,
            keep: keep ?? Configuration.defaultAuditKeep)
    }

    private func file(in section: ConfigurationSection) -> String? {
        let allowed = "a path where this user may write a file"
        guard let path = section.required("file", allowed: allowed, convert: { $0.isEmpty ? nil : $0 }) else {
            return nil
        }
        do {
            return try findPlace(path)
        } catch {
            section.add("file", found: "\(ConfigurationValue.quoted(path)): \(error.reason)", allowed: allowed)
            return nil
        }
    }

    private static func megabytes(_ text: String) -> Int? {
        let number = text.prefix { $0.isASCII && $0.isNumber }
        guard number.count <= 5, let count = Int(number) else { return nil }
        return switch text.dropFirst(number.count) {
        case "MB": count
        case "GB": count * 1000
        default: nil
        }
    }
}
