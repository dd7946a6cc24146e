package import Localization

/// The table of results that `wxkeeper drill` and `wxkeeper-lab drill` print.
///
/// Column widths depend only on the headings, so that each row can be printed as soon as its drill ends.
package struct DrillTable: Sendable {
    /// The figures, which `docs/reference/drill.md` explains.
    package enum Column: Sendable {
        case runs, reads, rate, failed, slowestRead, deadToken
        case calls, noResponse, failingFor, twice
        case overlaps, needless, takeovers, newLeader, limit
    }

    private static let nameWidth = 23
    private static let resultWidth = 8
    private static let gap = 2

    private let columns: [Column]
    private let language: Language

    package init(_ columns: [Column], in language: Language) {
        self.columns = columns
        self.language = language
    }

    package var heading: String {
        let name = Localized(en: "drill", zh: "演练").text(in: language)
        return line(name, result: Localized(en: "result", zh: "结果")) { $0.title.text(in: language) }
    }

    /// Returns a drill's row, followed by a line for each violation.
    ///
    /// A missing figure is shown as a dash.
    package func row(_ name: String, figures: [Column: String], violations: [Localized]) -> String {
        let result = violations.isEmpty ? Localized(en: "ok", zh: "通过") : Localized(en: "FAILED", zh: "未通过")
        let row = line(name, result: result) { figures[$0] ?? "-" }
        return ([row] + violations.map { $0.text(in: language) }).joined(separator: "\n    ")
    }

    private func line(_ name: String, result: Localized, cell: (Column) -> String) -> String {
        var line = name + name.padding(toWidth: Self.nameWidth)
        line += result.text(in: language).rightAligned(toWidth: Self.resultWidth)
        for column in columns {
            line += cell(column).rightAligned(toWidth: column.title.text(in: language).terminalWidth + Self.gap)
        }
        return line
    }
}

extension DrillTable.Column {
    fileprivate var title: Localized {
        switch self {
        case .runs: Localized(en: "runs", zh: "轮数")
        case .reads: Localized(en: "reads", zh: "读取")
        case .rate: Localized(en: "per s", zh: "每秒")
        case .failed: Localized(en: "failed", zh: "失败")
        case .slowestRead: Localized(en: "slowest read", zh: "最慢读取")
        case .deadToken: Localized(en: "dead token", zh: "失效 token")
        case .calls: Localized(en: "calls", zh: "调用")
        case .noResponse: Localized(en: "no response", zh: "无响应")
        case .failingFor: Localized(en: "failing for", zh: "失败持续")
        case .twice: Localized(en: "twice", zh: "重复")
        case .overlaps: Localized(en: "overlaps", zh: "刷新重叠")
        case .needless: Localized(en: "needless", zh: "多余刷新")
        case .takeovers: Localized(en: "takeovers", zh: "接管次数")
        case .newLeader: Localized(en: "new leader", zh: "接管用时")
        case .limit: Localized(en: "limit", zh: "时限")
        }
    }
}

extension String {
    func rightAligned(toWidth width: Int) -> String { padding(toWidth: width) + self }

    /// At least one space, so that a long cell does not run into the next.
    fileprivate func padding(toWidth width: Int) -> String {
        String(repeating: " ", count: Swift.max(width - terminalWidth, 1))
    }
}
