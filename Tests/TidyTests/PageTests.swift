import Testing

@Suite struct PageTests {
    @Test func linksResolve() throws {
        let sections = try Repository.pages.get().flatMap(\.sections)
        let addresses = Set(sections.map(\.address))
        for section in sections {
            for link in section.links where !addresses.contains(link) && !Repository.exists(link) {
                Issue.record("\(section.address) links to \(link), which does not exist")
            }
        }
    }

    @Test func everyPageIsLinked() throws {
        let pages = try Repository.pages.get()
        let linked = Set(pages.flatMap(\.sections).flatMap(\.links).map { String($0.prefix { $0 != "#" }) })
        for page in pages where !linked.contains(page.path) && !page.path.hasPrefix("docs/decisions/") {
            Issue.record("nothing links to \(page.path)")
        }
    }

    @Test func everyClaimOfTheThreatModelNamesTestsThatExist() throws {
        let code = try Repository.paths(in: "Tests", ending: "Tests.swift").map(Repository.text).joined()
        let functions = Set(code.matches(of: /func (\w+)/).map(\.1))
        let rows = try Repository.text("docs/threat-model.md").split(separator: "\n")
            .drop { !$0.hasSuffix("| tried by |") }.dropFirst(2).prefix { $0.hasPrefix("|") }
        #expect(!rows.isEmpty)
        for row in rows {
            let tests = try #require(row.split(separator: "|").last).matches(of: /\w+/).map(\.0)
            #expect(!tests.isEmpty, "no test for \(row)")
            for test in tests where !functions.contains(test) { Issue.record("there is no test \(test)") }
        }
    }
}
