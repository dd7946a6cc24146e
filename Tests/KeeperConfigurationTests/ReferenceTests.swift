import TestSupport
import Testing

@testable import KeeperConfiguration

/// The first column of the tables in `docs/keys.md`.
func documentedKeys() throws -> [String] {
    try readFile(repositoryPath + "/docs/keys.md").split(separator: "\n").filter { $0.hasPrefix("| `") }
        .map { String($0.split(separator: "`")[1]) }
}

/// Turns `apps[].api` into `{ apps: [{ api: VALUE }] }`.
func yaml(setting key: String, to value: String) -> String {
    key.split(separator: ".").reversed().reduce(value) { inner, step in
        step.hasSuffix("[]") ? "{ \(step.dropLast(2)): [\(inner)] }" : "{ \(step): \(inner) }"
    }
}

@Suite struct ReferenceTests {
    @Test func theReferenceListsExactlyWhatTheReaderAsksFor() throws {
        let documented = Set(try documentedKeys())
        var asked: Set<String> = []
        // Setting each key in turn leads the reader into every section.
        for key in documented {
            let reader = Reader(Array(yaml(setting: key, to: "x").utf8), file: "f", folder: ".", environment: [:])
            _ = try? Configuration(reader)
            asked.formUnion(reader.knownVariables)
            for (section, keys) in reader.knownKeys {
                let ownKeys = keys.filter { !["file", "env", "value", "sha256"].contains($0) }
                asked.formUnion(ownKeys.map { section.isEmpty ? $0 : "\(section).\($0)" })
            }
        }
        let undocumented = asked.subtracting(documented).filter { key in
            !documented.contains { $0.hasPrefix(key + ".") || $0.hasPrefix(key + "[]") }
        }
        #expect(undocumented.isEmpty, "add these to docs/keys.md")
        #expect(documented.subtracting(asked).isEmpty)
    }

    @Test(arguments: ["docs", "docs/zh"], ["configuration", "gateway", "install", "operating"])
    func examplesLackOnlyTheirSecrets(folder: String, page: String) throws {
        let blocks = try readFile("\(repositoryPath)/\(folder)/\(page).md").split(separator: "```")
        for block in blocks where block.hasPrefix("yaml\n") {
            let found = mistakes(String(block.dropFirst(5)), ["REDIS_PASSWORD": "p"])
            #expect(
                found.allSatisfy { $0.keyPath.hasSuffix(".sha256") || $0.description.contains("cannot be read") },
                "\(found)"
            )
        }
    }
}
