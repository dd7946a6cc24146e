import Foundation

/// `docs/operating.md` as a script: what is to be typed and to be written into files, in its order.
struct OperatingGuide {
    /// What stands below one heading.
    struct Procedure {
        let title: String
        var steps: [Step] = []
    }

    /// A block of code.
    enum Step {
        /// Commands, one a line, and where they are typed.
        case commands([String], Place)
        /// What stands in the configuration of every node from then on.
        case configuration(String)
    }

    /// Where commands are typed: the first line of their block, up to a colon or a semicolon.
    enum Place: String {
        case anywhere = "# on one machine"
        case everywhere = "# on every machine"
        case leaderLast = "# on every machine in turn, the leader's last"
        case leaving = "# on the machine that goes"
        case coming = "# on the machine that comes"
        case predecessor = "# where the old server runs"
    }

    /// A block says nowhere what it is.
    struct Unclear: Error, CustomStringConvertible {
        let block: [String]

        var description: String { "docs/operating.md does not say where this is typed: \(block)" }
    }

    let text: String
    /// Those that have code.
    let procedures: [Procedure]

    init() throws {
        let root = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../..")
        text = try String(contentsOf: root.appending(path: "docs/operating.md"), encoding: .utf8)
        var procedures: [Procedure] = []
        var block: [String]?
        for line in text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init) {
            if line.hasPrefix("```") {
                if let block { procedures[procedures.count - 1].steps.append(try Self.step(block)) }
                block = block == nil ? [line] : nil
            } else if block != nil {
                block?.append(line)
            } else if line.hasPrefix("#") {
                procedures.append(Procedure(title: String(line.drop { $0 == "#" || $0 == " " })))
            }
        }
        self.procedures = procedures.filter { !$0.steps.isEmpty }
    }

    private static func step(_ block: [String]) throws -> Step {
        guard block[0] != "```yaml" else { return .configuration(block.dropFirst().joined(separator: "\n")) }
        let first = block.dropFirst().first ?? ""
        guard let place = Place(rawValue: String(first.prefix { $0 != ":" && $0 != ";" })) else {
            throw Unclear(block: block)
        }
        return .commands(block.dropFirst(2).map(command), place)
    }

    /// Without the remark that ends it.
    private static func command(_ line: String) -> String {
        guard let remark = line.firstRange(of: "  #") else { return line }
        return String(line[..<remark.lowerBound])
    }
}
