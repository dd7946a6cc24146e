import Basics
import Drills
import FoundationEssentials
import Localization

/// Renders drill results as a self-contained, bilingual HTML page.
///
/// The page has a summary, a results table and a timeline for each run.
package struct DrillReport {
    private struct Column {
        let title: Localized
        let cell: (DrillResult) -> String
    }

    private let results: [DrillResult]
    private let options: Drill.Options

    package init(_ results: [DrillResult], options: Drill.Options) {
        self.results = results
        self.options = options
    }

    package var html: String {
        var parts = [banner]
        if !results.isEmpty {
            parts += [tiles, table] + results.map(section)
        }
        let template = String(decoding: PackageResources.report_html, as: UTF8.self)
        return template.replacing("<!-- results -->", with: parts.joined(separator: "\n"))
    }

    // MARK: Summary

    private var banner: String {
        guard !results.isEmpty else {
            let placeholder = Localized(en: "No drills completed yet", zh: "还没有演练完成")
            return "<article class='warning'><h1>\(placeholder.html)</h1></article>"
        }

        let passed = results.count(where: \.hasPassed)
        let headline = Localized(
            en: "\(passed) of \(results.count) drills passed",
            zh: "共演练 \(results.count) 项，通过 \(passed) 项"
        )
        let now = Date()
        let time = now.localRFC3339
        let violations = results.flatMap { result in
            result.violations.map { "<p class='violation'>\(link(to: result.drill)) \($0.html)</p>" }
        }
        return """
            <article class='\(passed == results.count ? "healthy" : "critical")'>\
            <h1>\(headline.html)</h1>\(violations.joined())<p>\(setup.html)<br>\(time)</p></article>
            """
    }

    private var setup: Localized {
        let balancer = options.balancer.rawValue + (options.hasTLS ? " + TLS" : "")
        return Localized(
            en: """
                Three nodes behind \(balancer), with \(options.readsPerSecond) reads and \(options.callsPerSecond) \
                gateway calls per second
                """,
            zh: """
                三个节点，负载均衡为 \(balancer)，每秒 \(options.readsPerSecond) 次读取、\
                \(options.callsPerSecond) 次网关调用
                """
        )
    }

    private var tiles: String {
        let reads = total(\.reads)
        let failedReads = total(\.failedReads)
        let repeatedCalls = total(\.repeatedCalls)
        let slowestTakeover = results.flatMap(\.takeovers).max()

        let tiles = [
            tile(
                Localized(en: "Failed reads", zh: "读取失败"),
                figure: faultCount(failedReads),
                detail: Localized(en: "of \(reads)", zh: "共读取 \(reads) 次").html
            ),
            tile(
                Localized(en: "Successful gateway calls", zh: "网关调用成功"),
                figure: callsSucceeded(in: results),
                detail: otherCalls(in: results)
            ),
            tile(
                Localized(en: "Calls executed twice", zh: "重复执行的调用"),
                figure: faultCount(repeatedCalls),
                detail: Localized(en: "counted by the WeChat simulator", zh: "由模拟微信统计").html
            ),
            tile(
                Localized(en: "Slowest takeover", zh: "最长接管时间"),
                figure: "<b>\(slowestTakeover?.millisecondsText ?? "–")</b>",
                detail: Localized(en: "reads do not depend on the leader", zh: "读取不依赖 leader").html
            ),
        ]
        return "<div id='tiles'>\(tiles.joined())</div>"
    }

    private func tile(_ title: Localized, figure: String, detail: String) -> String {
        "<div class='tile'><small>\(title.html)</small>\(figure)<small>\(detail)</small></div>"
    }

    private func total(_ figure: (DrillResult) -> Int) -> Int {
        results.map(figure).reduce(0, +)
    }

    /// Renders a count that should be zero.
    private func faultCount(_ count: Int) -> String {
        "<b class='\(count == 0 ? "healthy" : "critical")'>\(count)</b>"
    }

    // MARK: Gateway calls

    private func callsSucceeded(in results: [DrillResult]) -> String {
        let succeeded = results.map { $0.callCount(outcome: .succeeded) }.reduce(0, +)
        let all = results.map(\.calls).reduce(0, +)
        return "<b>\(succeeded) / \(all)</b>"
    }

    /// Renders one line for each unsuccessful outcome that occurred.
    private func otherCalls(in results: [DrillResult]) -> String {
        var lines: [Localized] = []
        for outcome in GatewayCall.Outcome.allCases {
            let count = results.map { $0.callCount(outcome: outcome) }.reduce(0, +)
            guard count > 0 else { continue }

            switch outcome {
            case .succeeded:
                break
            case .notSent:
                lines.append(Localized(en: "\(count) rejected before sending", zh: "\(count) 次发出前被拒绝"))
            case .rejectedByWeChat:
                lines.append(Localized(en: "\(count) rejected by WeChat", zh: "\(count) 次微信返回错误"))
            case .noResponse:
                let delivered = results.map(\.executedWithoutResponse).reduce(0, +)
                lines.append(
                    Localized(
                        en: "\(count) without a response, \(delivered) of them executed",
                        zh: "\(count) 次无响应，其中 \(delivered) 次已执行"
                    )
                )
            }
        }
        return lines.map(\.html).joined(separator: "<br>")
    }

    // MARK: The table

    private var table: String {
        let columns = [
            Column(title: Localized(en: "Reads", zh: "读取"), cell: readsCell),
            Column(title: Localized(en: "Successful gateway calls", zh: "网关调用成功"), cell: callsCell),
            Column(title: Localized(en: "Dead token served", zh: "返回失效 token"), cell: tokensCell),
            Column(title: Localized(en: "Takeover time", zh: "接管用时"), cell: takeoverCell),
        ]
        let drillTitle = Localized(en: "Drill", zh: "演练")
        let headings = ([drillTitle] + columns.map(\.title)).map { "<th>\($0.html)" }

        let rows = results.map { result in
            let cells = columns.map { "<td><small class='label'>\($0.title.html)</small>\($0.cell(result))" }
            return """
                <tr><td>\(link(to: result.drill)) \(badge(for: result))\
                <small>\(result.drill.summary.html)</small>\(cells.joined())
                """
        }
        return "<section><table><thead><tr>\(headings.joined())<tbody>\(rows.joined(separator: "\n"))</table></section>"
    }

    private func readsCell(_ result: DrillResult) -> String {
        let failed = Localized(en: "\(result.failedReads) failed", zh: "失败 \(result.failedReads) 次")
        return "<b>\(result.reads)</b>" + caption(failed, isCritical: result.failedReads > 0)
    }

    private func callsCell(_ result: DrillResult) -> String {
        let twice = Localized(en: "\(result.repeatedCalls) executed twice", zh: "重复执行 \(result.repeatedCalls) 次")
        let others = "<small>\(otherCalls(in: [result]))</small>"
        return callsSucceeded(in: [result]) + others + caption(twice, isCritical: result.repeatedCalls > 0)
    }

    private func tokensCell(_ result: DrillResult) -> String {
        let rotations = Localized(
            en: "rotations: \(result.overlaps) overlapping, \(result.needlessRotations) unnecessary",
            zh: "刷新重叠 \(result.overlaps) 次，多余 \(result.needlessRotations) 次"
        )
        let isCritical = result.overlaps > 0 || result.needlessRotations > 0
        return "<b>\(result.deadTime.millisecondsText)</b>" + caption(rotations, isCritical: isCritical)
    }

    private func takeoverCell(_ result: DrillResult) -> String {
        guard let takeover = result.takeovers.max() else { return "–" }
        let figure = "<b>\(takeover.millisecondsText)</b>"
        guard let limit = result.drill.maxTakeover else { return figure }

        let limitLabel = Localized(en: "limit: \(limit.millisecondsText)", zh: "时限 \(limit.millisecondsText)")
        return figure + caption(limitLabel, isCritical: takeover > limit)
    }

    private func caption(_ text: Localized, isCritical: Bool) -> String {
        "<small class='\(isCritical ? "critical" : "")'>\(text.html)</small>"
    }

    private func link(to drill: Drill) -> String {
        "<a href='#\(drill.name)'>\(drill.name)</a>"
    }

    private func badge(for result: DrillResult) -> String {
        if result.hasPassed {
            return "<span class='badge healthy'>\(Localized(en: "passed", zh: "通过").html)</span>"
        }
        return "<span class='badge critical'>\(Localized(en: "failed", zh: "未通过").html)</span>"
    }

    // MARK: The runs

    private func section(for result: DrillResult) -> String {
        let drill = result.drill
        let runs = zip(1..., result.runs).map { details(of: $1, number: $0, of: drill) }
        return """
            <section id='\(drill.name)'><div class='heading'><h2>\(drill.name)</h2>\(badge(for: result))\
            <small>\(drill.summary.html)</small></div>\(runs.joined())</section>
            """
    }

    private func details(of run: Recording, number: Int, of drill: Drill) -> String {
        let violations = DrillResult(drill, runs: [run]).violations
        let isExpanded = number == 1 || !violations.isEmpty
        let title = Localized(en: "Run \(number)", zh: "第 \(number) 轮")
        let warnings = violations.map { "<p class='violation critical'>\($0.html)</p>" }
        let notes = run.notes.map { "<li><time>\($0.time.millisecondsText)</time><p>\($0.text.html)</p>" }

        return """
            <details\(isExpanded ? " open" : "")><summary>\(title.html)</summary>
            \(warnings.joined())\(DrillTimeline(run).html)
            <ol>\(notes.joined())</ol></details>
            """
    }
}
