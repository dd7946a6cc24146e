import Basics
import FoundationEssentials

/// The figures of all runs of one drill: counts are sums, times the worst in seconds.
package struct Verdict: Encodable, Sendable {
    let drill: String
    let runs, reads, readsPerSecond, failedReads, overlaps, needlessRotations: Int
    let deadTokenSeconds: Double
    let takeoverSeconds, promisedTakeoverSeconds: Double?
    /// The broken promises; empty if the drill passed.
    package let violations: [String]

    package init(_ drill: Drill, _ recordings: [Recording]) {
        func sum(_ figure: (Recording) -> Int) -> Int { recordings.map(figure).reduce(0, +) }
        (self.drill, runs) = (drill.name, recordings.count)
        (reads, failedReads, overlaps) = (sum(\.reads.count), sum(\.failedReads), sum(\.overlaps))
        readsPerSecond = Int((Double(reads) / max(recordings.map(\.length).reduce(0, +), 1)).rounded())
        needlessRotations = sum { max(0, $0.rotations - drill.neededRotations) }
        deadTokenSeconds = recordings.map(\.deadTime).max() ?? 0
        (takeoverSeconds, promisedTakeoverSeconds) = (recordings.compactMap(\.takeover).max(), drill.takeover)
        let late = recordings.compactMap(\.takeover).filter { $0 > drill.takeover ?? .infinity }
        violations =
            recordings.flatMap { $0.violations(rotations: drill.neededRotations) }
            + late.map { "a new leader took \($0.asMilliseconds)" }
    }

    /// The first line of the table for a terminal.
    package static var heading: String { align(columns) }

    /// A row of that table, with a further line for each violation.
    package var text: String { ([Self.align(cells)] + violations).joined(separator: "\n    ") }

    fileprivate static let columns = [
        "drill", "result", "runs", "reads", "per s", "failed", "dead token", "overlaps", "needless", "new leader",
        "promised",
    ]

    fileprivate var cells: [String] {
        [
            drill, violations.isEmpty ? "ok" : "FAILED", "\(runs)", "\(reads)", "\(readsPerSecond)", "\(failedReads)",
            deadTokenSeconds.asMilliseconds, "\(overlaps)", "\(needlessRotations)",
            takeoverSeconds?.asMilliseconds ?? "-", promisedTakeoverSeconds?.asMilliseconds ?? "-",
        ]
    }

    private static func align(_ cells: [String]) -> String {
        func gap(_ count: Int) -> String { String(repeating: " ", count: max(count, 1)) }
        let figures = zip(cells, columns).dropFirst().map { gap($1.count + 2 - $0.count) + $0 }
        return cells[0] + gap(23 - cells[0].count) + figures.joined()
    }
}

/// Drill results as one self-contained HTML page: the table, and a timeline for each run.
package enum Report {
    package static func html(_ results: [(drill: Drill, runs: [Recording])], options: Drill.Options) -> String {
        let verdicts = results.map { Verdict($0.drill, $0.runs) }
        let rows = verdicts.map { verdict in
            let cells = verdict.cells.dropFirst().map { "<td>\($0)" }.joined()
            let style = verdict.violations.isEmpty ? "" : "bad"
            return "<tr class='\(style)'><th><a href='#\(verdict.drill)'>\(verdict.drill)</a>\(cells)"
        }
        let now = Date()
        let body = """
            <h1>\(verdicts.count(where: \.violations.isEmpty)) of \(verdicts.count) drills passed</h1>
            <p>\(now.rfc3339(utcOffset: now.localUTCOffset, withMilliseconds: false)) · three nodes
            behind \(options.balancer)\(options.hasTLS ? " over TLS" : "")</p>
            <div><table><tr>\(Verdict.columns.map { "<th>\($0)" }.joined())\(rows.joined(separator: "\n"))</table></div>
            \(results.map(section).joined(separator: "\n"))
            """
        return String(decoding: PackageResources.report_html, as: UTF8.self).replacing("<!-- results -->", with: body)
    }

    private static func section(_ drill: Drill, _ runs: [Recording]) -> String {
        let details = zip(1..., runs).map { number, run in
            let violations = Verdict(drill, [run]).violations
            return """
                <details\(number == 1 || !violations.isEmpty ? " open" : "")><summary>Run \(number)</summary>
                \(violations.map { "<p class=bad>\(escape($0))</p>" }.joined())<div>\(timeline(run))</div>
                <ol>\(run.notes.map { "<li>\($0.time.asMilliseconds): \(escape($0.text))" }.joined())</ol></details>
                """
        }
        return "<h2 id='\(drill.name)'>\(drill.name)</h2><p>\(escape(drill.summary))</p>" + details.joined()
    }

    private static func timeline(_ run: Recording) -> String {
        func x(_ time: Double) -> Int { 130 + Int(time / run.length * 800) }
        var svg = ""
        var y = 24
        func lane(_ title: String, _ style: String, _ spans: [(start: Double, end: Double)]) {
            let strokes = Set(spans.map { "M\(x($0.start)) \(y + 8)H\(x($0.end) + 2)" }).sorted().joined()
            svg += "<text y='\(y + 12)'>\(title)</text><path class='track' d='M130 \(y + 8)h802'/>"
            svg += "<path class='\(style)' d='\(strokes)'/>"
            y += 20
        }
        for (node, roles) in run.roles.sorted(by: { $0.key < $1.key }) {
            let spans = zip(roles, roles.dropFirst()).filter { $0.isLeader && $1.isLeader }
            lane("\(node) leads", "info", spans.map { ($0.time, $1.time) })
        }
        lane("good reads", "good", run.reads.filter { $0.token != nil && !$0.isDead }.map { ($0.end, $0.end) })
        lane("reads over 0.5 s", "slow", run.reads.filter { $0.end - $0.start > 0.5 }.map { ($0.start, $0.end) })
        lane("failed reads", "bad", run.reads.filter { $0.token == nil }.map { ($0.start, $0.end) })
        lane("dead tokens", "bad", run.reads.filter(\.isDead).map { ($0.end, $0.end) })
        lane("rotations", "info", run.calls.filter(\.didIssue).map { ($0.start, $0.end) })
        lane("other WeChat calls", "info", run.calls.filter { !$0.didIssue }.map { ($0.start, $0.end) })
        var labelX = 0
        for (number, note) in zip(1..., run.notes) {
            labelX = max(x(note.time) - 3, labelX + 12)
            svg += "<path class='note' d='M\(x(note.time)) 18V\(y)'/><text x='\(labelX)' y='14'>\(number)</text>"
        }
        for second in stride(from: 0, through: Int(run.length), by: Int(run.length) / 15 + 1) {
            svg += "<text x='\(x(Double(second)) - 3)' y='\(y + 14)'>\(second) s</text>"
        }
        return
            "<svg viewBox='0 0 960 \(y + 20)' role='img' aria-label='Timeline of the events listed below'>\(svg)</svg>"
    }

    private static func escape(_ text: String) -> String {
        text.replacing("&", with: "&amp;").replacing("<", with: "&lt;")
    }
}
