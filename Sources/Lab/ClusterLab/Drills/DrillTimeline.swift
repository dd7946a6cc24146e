import Basics

/// One run as an SVG picture: a lane for each kind of event, with the notes above and the seconds below.
struct DrillTimeline {
    private struct Period {
        let start: Duration
        let end: Duration
    }

    private struct Lane {
        /// A CSS class of report.html.
        enum Style: String {
            case info, good, slow, bad
        }

        let title: String
        let style: Style
        let periods: [Period]
    }

    // The measures are in the units of the picture's viewBox.
    private static let width = 960
    private static let titleWidth = 130
    private static let trackWidth = 800
    private static let notesHeight = 24
    private static let laneHeight = 20
    private static let axisHeight = 20
    /// Every stroke is this much longer than its period, so that a single moment shows too.
    private static let minStrokeWidth = 2
    private static let digitWidth = 6

    private let run: Recording
    private let lanes: [Lane]

    init(_ run: Recording) {
        self.run = run
        self.lanes = Self.leaderLanes(of: run) + Self.readLanes(of: run) + Self.callLanes(of: run)
    }

    var svg: String {
        let drawnLanes = lanes.indices.map(drawLane).joined()
        return """
            <svg viewBox='0 0 \(Self.width) \(bottomOfLanes + Self.axisHeight)' role='img' \
            aria-label='Timeline of the events listed below'>\(drawnLanes)\(drawNotes())\(drawAxis())</svg>
            """
    }

    // MARK: What the lanes show

    private static func leaderLanes(of run: Recording) -> [Lane] {
        run.rolesByNode.sorted { $0.key < $1.key }.map { node, samples in
            var periods: [Period] = []
            for (sample, next) in zip(samples, samples.dropFirst()) where sample.isLeader && next.isLeader {
                periods.append(Period(start: sample.time, end: next.time))
            }
            return Lane(title: "\(node) leads", style: .info, periods: periods)
        }
    }

    private static func readLanes(of run: Recording) -> [Lane] {
        let good = run.reads.filter { !$0.hasFailed && !$0.isDead }
        let slow = run.reads.filter { $0.end - $0.start > .milliseconds(500) }
        let failed = run.reads.filter(\.hasFailed)
        let dead = run.reads.filter(\.isDead)
        return [
            Lane(title: "good reads", style: .good, periods: good.map { Period(start: $0.end, end: $0.end) }),
            Lane(title: "reads over 0.5 s", style: .slow, periods: slow.map { Period(start: $0.start, end: $0.end) }),
            Lane(title: "failed reads", style: .bad, periods: failed.map { Period(start: $0.start, end: $0.end) }),
            Lane(title: "dead tokens", style: .bad, periods: dead.map { Period(start: $0.end, end: $0.end) }),
        ]
    }

    private static func callLanes(of run: Recording) -> [Lane] {
        let rotations = run.calls.filter(\.didIssueToken).map { Period(start: $0.start, end: $0.end) }
        let others = run.calls.filter { !$0.didIssueToken }.map { Period(start: $0.start, end: $0.end) }
        return [
            Lane(title: "rotations", style: .info, periods: rotations),
            Lane(title: "other WeChat calls", style: .info, periods: others),
        ]
    }

    // MARK: Drawing

    private var bottomOfLanes: Int { Self.notesHeight + lanes.count * Self.laneHeight }

    private func x(at time: Duration) -> Int {
        Self.titleWidth + Int(time / run.length * Double(Self.trackWidth))
    }

    private func drawLane(_ index: Int) -> String {
        let lane = lanes[index]
        let top = Self.notesHeight + index * Self.laneHeight
        let middle = top + 8
        let baseline = top + 12

        // Thousands of reads fall on a few hundred positions, so equal strokes are drawn once.
        let strokes = Set(lane.periods.map { "M\(x(at: $0.start)) \(middle)H\(x(at: $0.end) + Self.minStrokeWidth)" })
        return """
            <text y='\(baseline)'>\(lane.title)</text>\
            <path class='track' d='M\(Self.titleWidth) \(middle)h\(Self.trackWidth + Self.minStrokeWidth)'/>\
            <path class='\(lane.style.rawValue)' d='\(strokes.sorted().joined())'/>
            """
    }

    private func drawNotes() -> String {
        var svg = ""
        var labelX = 0
        for (number, note) in zip(1..., run.notes) {
            let lineX = x(at: note.time)
            // A label is centred on its line, unless it would cover the previous label there.
            labelX = max(lineX - Self.digitWidth / 2, labelX + 2 * Self.digitWidth)
            svg += "<path class='note' d='M\(lineX) 18V\(bottomOfLanes)'/>"
            svg += "<text x='\(labelX)' y='14'>\(number)</text>"
        }
        return svg
    }

    private func drawAxis() -> String {
        let seconds = Int(run.length.wholeSeconds)
        let maxLabels = 15
        var svg = ""
        for second in stride(from: 0, through: seconds, by: seconds / maxLabels + 1) {
            let labelX = x(at: .seconds(second)) - Self.digitWidth / 2
            svg += "<text x='\(labelX)' y='\(bottomOfLanes + 14)'>\(second) s</text>"
        }
        return svg
    }
}
