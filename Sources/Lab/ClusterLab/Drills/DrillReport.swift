import Basics
import FoundationEssentials

/// Drill results as one self-contained HTML page: the table, and a timeline for each run.
package enum DrillReport {
    package static func html(_ results: [DrillResult], options: Drill.Options) -> String {
        let now = Date()
        let time = now.rfc3339(utcOffset: now.localUTCOffset, withMilliseconds: false)
        let setup = options.balancer.rawValue + (options.hasTLS ? " over TLS" : "")
        let headings = DrillResult.columns.map { "<th>\($0)" }.joined()
        let rows = results.map(row).joined(separator: "\n")

        let body = """
            <h1>\(results.count(where: \.hasPassed)) of \(results.count) drills passed</h1>
            <p>\(time) · three nodes behind \(setup)</p>
            <div><table><tr>\(headings)\(rows)</table></div>
            \(results.map(section).joined(separator: "\n"))
            """
        let template = String(decoding: PackageResources.report_html, as: UTF8.self)
        return template.replacing("<!-- results -->", with: body)
    }

    private static func row(for result: DrillResult) -> String {
        let name = result.drill.name
        let style = result.hasPassed ? "" : "bad"
        let figures = result.cells.dropFirst().map { "<td>\($0)" }.joined()
        return "<tr class='\(style)'><th><a href='#\(name)'>\(name)</a>\(figures)"
    }

    private static func section(for result: DrillResult) -> String {
        let drill = result.drill
        var html = "<h2 id='\(drill.name)'>\(drill.name)</h2><p>\(escape(drill.summary))</p>"
        for (number, run) in zip(1..., result.runs) {
            html += details(of: run, number: number, of: drill)
        }
        return html
    }

    private static func details(of run: Recording, number: Int, of drill: Drill) -> String {
        let violations = DrillResult(drill, runs: [run]).violations
        let isUnfolded = number == 1 || !violations.isEmpty
        let warnings = violations.map { "<p class=bad>\(escape($0))</p>" }.joined()
        let notes = run.notes.map { "<li>\($0.time.milliseconds) ms: \(escape($0.text))" }.joined()

        return """
            <details\(isUnfolded ? " open" : "")><summary>Run \(number)</summary>
            \(warnings)<div>\(DrillTimeline(run).svg)</div>
            <ol>\(notes)</ol></details>
            """
    }

    private static func escape(_ text: String) -> String {
        text.replacing("&", with: "&amp;").replacing("<", with: "&lt;")
    }
}
