import Foundation

/// A Markdown page, split at its headings.
struct Page {
    struct Section {
        /// The heading's link target, such as `docs/api.md#errors`; the page's path for the text before the first one.
        var address: String
        var level = 0
        var prose = ""
        /// The lines of each fenced block.
        var blocks: [[String]] = []
        /// Link targets within the repository, relative to its root.
        var links: Set<String> = []

        var codeSpans: Set<String> { Set(prose.matches(of: /`[^`]*`/).map { String($0.0) }) }
        var numbers: Set<String> {
            Set(
                prose.replacing(/`[^`]*`|\]\([^()\s]*\)/, with: " ").matches(of: /[0-9]+(?:\.[0-9]+)?/).map {
                    String($0.0)
                })
        }
    }

    let path: String
    private(set) var sections: [Section]

    init(path: String, text: String) {
        (self.path, sections) = (path, [Section(address: path)])
        var block: [String]?
        for line in text.components(separatedBy: "\n") {
            let trimmed = line.trimmingCharacters(in: .whitespaces)
            if trimmed.hasPrefix("```") {
                if let block { sections[sections.count - 1].blocks.append(block) }
                block = block == nil ? [line] : nil
            } else if block != nil {
                block?.append(line)
            } else {
                let level = line.prefix { $0 == "#" }.count
                if level > 0 { sections.append(Section(address: address(of: line.dropFirst(level + 1)), level: level)) }
                sections[sections.count - 1].prose += trimmed + " "
            }
        }
        for index in sections.indices {
            let targets = sections[index].prose.matches(of: /`[^`]*`|\]\(([^():\s]+)\)/).compactMap(\.1)
            sections[index].links = Set(targets.map(resolve))
        }
    }

    /// Makes the anchor as GitHub does, which numbers repeated headings.
    private func address(of title: Substring) -> String {
        let anchor = title.lowercased().replacing(" ", with: "-").filter {
            $0.isLetter || $0.isNumber || "-_".contains($0)
        }
        var (address, repeats) = ("\(path)#\(anchor)", 0)
        while sections.contains(where: { $0.address == address }) {
            repeats += 1
            address = "\(path)#\(anchor)-\(repeats)"
        }
        return address
    }

    private func resolve(_ target: Substring) -> String {
        if target.hasPrefix("#") { return path + target }
        var parts = path.split(separator: "/").dropLast()
        for part in target.split(separator: "/") where part != "." {
            if part == "..", !parts.isEmpty { parts.removeLast() } else { parts.append(part) }
        }
        return parts.joined(separator: "/")
    }
}
