import Foundation
import TestSupport
import Testing

/// Checks the documentation, and any paths mentioned in docs, scripts and comments.
@Suite(.exclusive) struct DocumentTests {
    /// Contributor docs and bilingual pages.
    private static let untranslatedPages: Set = [
        "architecture.md", "CHANGELOG.md", "CONTRIBUTING.md", "keys.md", "performance.md", "protocol.md", "SECURITY.md",
        "storm.md",
    ]

    private let pages: [String]

    init() throws {
        pages = try ["README.md"] + Repository.files(in: "docs", endingIn: ".md")
    }

    @Test func `no link is broken`() throws {
        for page in pages {
            for link in try links(on: page) {
                #expect(try targetExists(link), "\(page) links to \(link)")
            }
        }
    }

    /// A page and its translation link to each other, so only links that can be followed from the README count.
    @Test func `no page is orphaned`() throws {
        var unreached = Set(pages)
        var pending = ["README.md"]
        while let link = pending.popLast() {
            let file = String(link.prefix { $0 != "#" })
            guard let page = unreached.remove(file) else { continue }
            pending += try links(on: page)
        }
        #expect(unreached.isEmpty)
    }

    /// The prose can differ, but the sequence of headings, code blocks and table rows must match.
    @Test func `every user page has a Chinese translation with the same outline`() throws {
        for path in userPages {
            let english = path == "README.md" ? path : "docs/\(path)"
            #expect(try outline(of: english) == outline(of: "docs/zh/\(path)"), "\(path)")
        }
    }

    @Test(arguments: ["Sources", "deploy", ".github"])
    func `every page that the code mentions exists`(folder: String) throws {
        for file in try Repository.files(in: folder) {
            let mentions = try Repository.text(of: file).captures(of: #"(?<![/\w])(docs/[\w/-]+\.md(?:#[\w-]+)?)"#)
            for link in mentions {
                #expect(try targetExists(link), "\(file) mentions \(link)")
            }
        }
    }

    @Test func `every deployment file that is mentioned exists`() throws {
        let folders = [".ci", ".github", "deploy", "Sources", "Tests"]
        let files = try pages + ["Makefile", "Package.swift"] + folders.flatMap { try Repository.files(in: $0) }

        for file in files {
            // Skip dotfiles such as .env, which the user creates.
            let mentions = try Repository.text(of: file).captures(of: #"\b(deploy/\w[\w./-]*\w)"#)
            for path in mentions {
                #expect(Repository.exists(path), "\(file) mentions \(path)")
            }
        }
    }

    /// The pages that must exist in both languages, as paths relative to each language's folder.
    private var userPages: Set<String> {
        let translated = pages.filter { !Self.untranslatedPages.contains($0.fileName) }
        return Set(translated.map { String($0.trimmingPrefix("docs/").trimmingPrefix("zh/")) })
    }

    /// Returns the Markdown markers for a page's headings, code fences and table rows.
    private func outline(of page: String) throws -> [String] {
        try Repository.text(of: page).captures(of: #"^(##+ |```\w*|\|)"#)
    }

    /// A page without its code blocks.
    private func prose(of page: String) throws -> String {
        try Repository.text(of: page).removingMatches(of: "(?s)```.*?```")
    }

    /// Returns a page's internal links as paths relative to the repository root, including any `#anchor`.
    private func links(on page: String) throws -> [String] {
        try prose(of: page).captures(of: #"\]\(([^():\s]+)\)"#).map { resolve($0, on: page) }
    }

    private func resolve(_ link: String, on page: String) -> String {
        if link.hasPrefix("#") {
            return page + link
        }

        var components = page.split(separator: "/").dropLast()
        for component in link.split(separator: "/") {
            if component == ".." {
                components = components.dropLast()
            } else {
                components.append(component)
            }
        }
        return components.joined(separator: "/")
    }

    /// Whether the file exists and, if the link has an anchor, has a heading with that anchor.
    private func targetExists(_ link: String) throws -> Bool {
        let parts = link.components(separatedBy: "#")
        let file = parts[0]
        guard Repository.exists(file) else { return false }
        guard parts.count > 1 else { return true }

        let headings = try prose(of: file).captures(of: "^#+ (.*)")
        return headings.map(anchor).contains(parts[1])
    }

    /// Returns the anchor that GitHub generates for a heading.
    private func anchor(of heading: String) -> String {
        heading.lowercased()
            .replacing(" ", with: "-")
            .filter { $0.isLetter || $0.isNumber || "-_".contains($0) }
    }
}
