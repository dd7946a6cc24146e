import Foundation
import KeeperHTTP
import KeeperTestKit
import Testing

@testable import KeeperConfiguration

/// The section `audit`.
@Suite struct ConfigurationAuditTests {
    private func audit(_ section: String) throws -> Configuration.Audit? {
        try configuration(Sample(other: section).text).audit
    }

    @Test func withoutTheSection_NothingIsWritten() throws {
        #expect(try audit("") == nil)
        #expect(try audit("audit:") == nil)
    }

    @Test func whatIsLeftOut_HasItsDefault() throws {
        #expect(
            try audit("audit: { file: /a.jsonl }") == .init(file: "/a.jsonl", reads: .none, megabytes: 100, keep: 10))
        #expect(
            try audit("audit: { file: /a.jsonl, reads: sampled, size: 2GB, keep: 3 }")
                == .init(file: "/a.jsonl", reads: .sampled, megabytes: 2000, keep: 3))
    }

    @Test(arguments: [
        ("{ reads: all }", "file"), ("{ file: a, reads: some }", "reads"), ("{ file: a, size: 100 }", "size"),
        ("{ file: a, size: 0MB }", "size"), ("{ file: a, size: 11GB }", "size"), ("{ file: a, size: -1MB }", "size"),
        ("{ file: a, keep: 0 }", "keep"), ("{ file: a, keep: 101 }", "keep"), ("{ file: a, keep: ten }", "keep"),
        ("{ file: a, until: 1 }", "until"), ("{ file: [a] }", "file"),
    ])
    func mistake_IsNamed(_ section: String, _ key: String) {
        #expect(problems(Sample(other: "audit: \(section)").text).map(\.keyPath) == ["audit.\(key)"])
    }

    @Test func placeWhereNoFileCanBeWritten_IsAMistake() throws {
        let manager = FileManager.default
        let folder = manager.temporaryDirectory.appending(path: "audit-\(UUID().uuidString)")
        try manager.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? manager.removeItem(at: folder) }
        let link = folder.appending(path: "link")
        try manager.createSymbolicLink(at: link, withDestinationURL: folder.appending(path: "elsewhere"))
        let file = folder.appending(path: "test.yaml")
        func load(_ place: String) throws(ConfigurationProblems) -> Configuration {
            try? Data(Sample(other: "audit: { file: \(place) }").text.utf8).write(to: file)
            return try ConfigurationFile.load(file.path, environment: [:]).configuration
        }
        #expect(try load("audit.jsonl").audit?.file == folder.appending(path: "audit.jsonl").path)
        for place in ["none/audit.jsonl", "link", "."] {
            let failure = #expect(throws: ConfigurationProblems.self) { try load(place) }
            #expect(failure?.problems.map(\.keyPath) == ["audit.file"], "\(place)")
        }
    }
}
