/// A table as a terminal shows it: in colours, if it has any, and, where it is drawn again and again, in place.
///
/// Every line ends in plain type, and nothing of the terminal is changed but what stands there: so it is clean whenever
/// the command is ended.
struct StatusScreen {
    var hasColours = false
    /// How much fits on it; nil: all of the text is shown, one line under the other.
    var size: (lines: Int, columns: Int)?

    /// Goes to the first place.
    private static let home = "\u{1B}[H"
    /// Empties the rest of the line, or of the screen.
    private static let (clearLine, clearRest) = ("\u{1B}[K", "\u{1B}[J")

    /// What is to be sent to the terminal, to be printed as it is.
    /// - Parameter text: from afar; it is made harmless.
    func drawing(of text: String) -> String {
        let lines = Console.harmless(text).split(separator: "\n", omittingEmptySubsequences: false)
        guard let size else { return lines.map(painted).joined(separator: "\n") + "\n" }
        // The last line stays free: behind it the terminal would scroll.
        let room = max(1, size.lines - 1)
        var shown = lines.prefix(room).map { painted($0.prefix(size.columns)) }
        if lines.count > room {
            shown[room - 1] = "… \(lines.count - room + 1) more lines"
        }
        return Self.home + shown.map { $0 + Self.clearLine + "\n" }.joined() + Self.clearRest
    }

    private func painted(_ line: Substring) -> String {
        guard hasColours, let colour = Colour(of: line) else { return String(line) }
        return "\u{1B}[\(colour.rawValue)m\(line)\u{1B}[0m"
    }

    /// What a line of the table deserves.
    private enum Colour: Int {
        case bold = 1
        case red = 31
        case green = 32
        case yellow = 33

        private static let words: [(Colour, [String])] = [
            (.red, ["NOT READY", "  ILL  ", "leader  none", "no answer"]),
            (.yellow, ["  uncertain  ", ", stale", "  gone for "]),
            (.green, ["  leader  "]),
            (.bold, ["NODE  ", "APP  "]),
        ]

        init?(of line: Substring) {
            guard let found = Self.words.first(where: { $0.1.contains { line.contains($0) } }) else { return nil }
            self = found.0
        }
    }
}
