import Basics
import Localization

/// A plain-text table with aligned columns.
///
/// Every row must have the same number of cells.
struct TextTable {
    private static let gap = 2

    private var rows: [[String]] = []

    init() {}

    init(columns: [Localized]) {
        rows = [columns.map(\.translated)]
    }

    mutating func add(_ cells: String...) {
        rows.append(cells)
    }

    var text: String {
        guard let firstRow = rows.first else { return "" }
        let widths = firstRow.indices.map(width(ofColumn:))
        let lines = rows.map { Self.line(of: $0, widths: widths) }
        return lines.joined(separator: "\n")
    }

    private func width(ofColumn column: Int) -> Int {
        rows.map { $0[column].terminalWidth }.max() ?? 0
    }

    private static func line(of cells: [String], widths: [Int]) -> String {
        var line = ""
        for (cell, columnWidth) in zip(cells, widths) {
            let padding = columnWidth - cell.terminalWidth + gap
            line += cell + String(repeating: " ", count: padding)
        }
        return line.trimmed
    }
}
