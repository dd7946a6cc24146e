import Foundation
import Testing

/// Compares what does not depend on the language, so that a change to an English page is not forgotten in `docs/zh`.
@Suite struct TranslationTests {
    @Test func chinesePagesHaveTheSameHeadingsCodeNumbersAndLinks() throws {
        let pages = try Repository.pages.get()
        var pairs: [(english: Page.Section, chinese: Page.Section)] = []
        for chinese in pages where chinese.path.hasPrefix("docs/zh/") {
            let path = chinese.path == "docs/zh/README.md" ? "README.md" : chinese.path.replacing("/zh/", with: "/")
            let english = pages.first { $0.path == path }?.sections ?? []
            let (wanted, found) = (english.map(\.level), chinese.sections.map(\.level))
            try #require(found == wanted, "\(chinese.path) must have the headings of \(path)")
            pairs += zip(english, chinese.sections).map { ($0, $1) }
        }
        #expect(!pairs.isEmpty)

        let translated = Dictionary(uniqueKeysWithValues: pairs.map { ($0.address, $1.address) })
        for (english, chinese) in pairs where english.level > 0 {
            var differences = chinese.codeSpans.symmetricDifference(english.codeSpans).sorted()
            differences += english.numbers.subtracting(chinese.numbers)
            differences += chinese.links.symmetricDifference(english.links.map { translated[$0] ?? $0 })
            let (wanted, found) = (code(in: english), code(in: chinese))
            if wanted.count != found.count { differences.append("the number of lines of code") }
            if let (line, _) = zip(wanted, found).first(where: { !isSameCode($0, $1) }) { differences.append(line) }
            if !differences.isEmpty {
                Issue.record("\(chinese.address) and \(english.address) differ in \(differences)")
            }
        }
    }

    /// The fenced lines, without diagrams.
    private func code(in section: Page.Section) -> [String] {
        section.blocks.filter { !$0.joined().contains("─") }.flatMap { $0 }
    }

    /// Lines may differ once a comment has begun.
    private func isSameCode(_ english: String, _ chinese: String) -> Bool {
        english == chinese
            || ["# ", "// ", "/** ", "\"\"\""].contains { english.commonPrefix(with: chinese).contains($0) }
    }
}
