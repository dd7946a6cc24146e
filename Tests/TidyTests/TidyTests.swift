import Foundation
import Testing

/// Rules that neither SwiftPM nor swift-format can express.
@Suite struct SourceTests {
    /// SwiftPM lets a module import whatever happens to be built already.
    @Test func aModuleImportsOnlyThoseAboveItInTheManifest() throws {
        let modules = try matches(#"(?:library|executableTarget)\(\s*(?:name: )?"([\w-]+)""#, in: text("Package.swift"))
        try #require(modules.first == "KeeperCore")
        for (index, module) in modules.enumerated() {
            try forbid("import (\(modules[index...].joined(separator: "|")))$", in: "Sources/\(module)")
        }
        try forbid(#"\bimport "#, in: "Sources/KeeperCore")
    }

    /// The standard library offers both without an import, and either would keep a seed from replaying its world.
    @Test(arguments: ["Sources/KeeperCore", "Sources/ClusterSimulation"])
    func timeAndRandomnessComeFromOutside(folder: String) throws {
        try forbid(
            #"(Continuous|Suspending)Clock|SystemRandom|\.(random|randomElement|shuffled?)\((?!.*using:)"#,
            in: folder
        )
    }

    /// It can crash a program with many threads; use `Finished` or `Sandbox`.
    @Test(arguments: ["Sources", "Tests"])
    func foundationsProcessIsNotUsed(folder: String) throws {
        try forbid(#"\bProcess\(\)"#, in: folder)
    }

    @Test(arguments: ["Sources", "deploy"])
    func pagesThatCodeMentionsExist(folder: String) throws {
        for path in try paths(in: folder, ending: "") {
            for link in try matches(#"(?<![/\w])(docs/[\w/-]+\.md(?:#[\w-]+)?)"#, in: (try? text(path)) ?? "") {
                #expect(try exists(link), "\(path) mentions \(link)")
            }
        }
    }

    private func forbid(_ pattern: String, in folder: String) throws {
        for path in try paths(in: folder, ending: ".swift") {
            for line in try matches("^(?! *//)(.*(?:\(pattern)).*)", in: text(path)) {
                Issue.record("\(path): \(line)")
            }
        }
    }
}

@Suite struct PageTests {
    /// Pages for contributors, and those that have both languages in one file.
    private static let withoutTwin = ["CHANGELOG", "CONTRIBUTING", "SECURITY", "keys", "performance", "protocol"]
    private let pages: [String]

    init() throws { pages = try ["README.md"] + paths(in: "docs", ending: ".md") }

    @Test func linksResolveAndReachEveryPage() throws {
        var unlinked = Set(pages)
        for page in pages {
            for target in try matches(#"\]\(([^():\s]+)\)"#, in: prose(page)) {
                var steps = page.split(separator: "/").dropLast()
                for step in target.split(separator: "/") { steps = step == ".." ? steps.dropLast() : steps + [step] }
                let link = target.hasPrefix("#") ? page + target : steps.joined(separator: "/")
                #expect(try exists(link), "\(page) links to \(target)")
                unlinked.remove(link)
            }
        }
        #expect(unlinked.isEmpty)
    }

    /// The sentences may differ freely, but not the headings, examples and table rows.
    @Test func userPagesAreShortAndHaveAChineseTwin() throws {
        for name in Set(pages.map { String($0.split(separator: "/").last!.dropLast(3)) }).subtracting(Self.withoutTwin)
        {
            let twins = try [name == "README" ? "README.md" : "docs/\(name).md", "docs/zh/\(name).md"].map(text)
            let outlines = try twins.map { try matches(#"^(##+ |```\w*|\|)"#, in: $0) }
            #expect(outlines[0] == outlines[1], "\(name).md")
            #expect(twins.allSatisfy { $0.count(where: \.isNewline) <= 250 }, "\(name).md")
        }
    }
}

private let root = "/" + #filePath.split(separator: "/").dropLast(3).joined(separator: "/") + "/"

private func text(_ path: String) throws -> String { try String(contentsOfFile: root + path, encoding: .utf8) }

/// A page without its code blocks.
private func prose(_ path: String) throws -> String {
    try text(path).replacingOccurrences(of: "(?s)```.*?```", with: "", options: .regularExpression)
}

private func paths(in folder: String, ending suffix: String) throws -> [String] {
    try FileManager.default.subpathsOfDirectory(atPath: root + folder).filter { $0.hasSuffix(suffix) }.map {
        "\(folder)/\($0)"
    }
}

/// Whether a file exists and, after a `#`, has a heading to which GitHub gives that anchor.
private func exists(_ link: String) throws -> Bool {
    let parts = link.components(separatedBy: "#")
    guard FileManager.default.fileExists(atPath: root + parts[0]) else { return false }
    guard parts.count > 1 else { return true }
    return try matches("^#+ (.*)", in: prose(parts[0])).contains { title in
        title.lowercased().replacing(" ", with: "-").filter { $0.isLetter || $0.isNumber || "-_".contains($0) }
            == parts[1]
    }
}

/// The first group of each match; `NSRegularExpression` is much faster than `Regex` on whole files.
private func matches(_ pattern: String, in text: String) throws -> [String] {
    let source = NSString(string: text)
    return try NSRegularExpression(pattern: pattern, options: .anchorsMatchLines)
        .matches(in: text, range: NSRange(location: 0, length: source.length))
        .map { source.substring(with: $0.range(at: 1)) }
}
