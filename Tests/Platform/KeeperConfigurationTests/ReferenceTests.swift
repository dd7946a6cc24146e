import TestSupport
import Testing

@testable import KeeperConfiguration

/// Checks that the documentation matches the configuration reader.
@Suite struct ReferenceTests {
    /// These keys are documented once rather than under every secret.
    private static let secretKeys = ["file", "env", "value", "sha256"]

    @Test func `the reference lists every supported key`() throws {
        let documented = try documentedKeys()

        let undocumented = try supportedKeys().filter { key in
            let isSection = documented.contains { $0.hasPrefix(key + ".") || $0.hasPrefix(key + "[]") }
            return !isSection && !documented.contains(key)
        }

        #expect(undocumented.isEmpty, "add these to docs/reference/keys.md")
    }

    @Test func `every key in the reference is supported`() throws {
        let unread = try Set(documentedKeys()).subtracting(supportedKeys())

        #expect(unread.isEmpty)
    }

    @Test(arguments: ["docs", "docs/zh"], ["callbacks", "configuration", "gateway"])
    func `the examples are valid apart from their missing secrets`(folder: String, page: String) throws {
        let blocks = try readFile("\(repositoryPath)/\(folder)/reference/\(page).md").split(separator: "```")

        for block in blocks where block.hasPrefix("yaml\n") {
            let example = String(block.trimmingPrefix("yaml\n"))
            for problem in errors(example, ["REDIS_PASSWORD": "p"]) {
                let isShortenedDigest = problem.keyPath.hasSuffix(".sha256")
                let isMissingFile = problem.description.contains("cannot read the file")
                #expect(isShortenedDigest || isMissingFile, "\(problem)")
            }
        }
    }

    /// Sets each documented key in turn, so that the reader visits every section.
    private func supportedKeys() throws -> Set<String> {
        var keys: Set<String> = []
        for documentedKey in try documentedKeys() {
            let text = yaml(setting: documentedKey, to: "x")
            let reader = Reader(Array(text.utf8), file: "f", directory: ".", environment: [:])
            _ = try? Configuration(reader)

            keys.formUnion(reader.knownVariables)
            for (section, knownKeys) in reader.knownKeys {
                for key in knownKeys where !Self.secretKeys.contains(key) {
                    keys.insert(section.isEmpty ? key : "\(section).\(key)")
                }
            }
        }
        return keys
    }
}
