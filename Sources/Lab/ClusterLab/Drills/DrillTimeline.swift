import Basics
import Drills
import Localization

/// A timeline chart for one run, with a lane for each kind of event.
///
/// Only the lanes are SVG, so they can stretch to any width while the text around them keeps its size.
struct DrillTimeline {
    private struct Period {
        let start: Duration
        let end: Duration
    }

    private struct Lane {
        /// A CSS class defined in report.html.
        enum Style: String {
            case plain, healthy, warning, critical
        }

        let title: Localized
        let style: Style
        let periods: [Period]
    }

    /// The width of a lane in the units of its viewBox.
    private static let width = 1000
    /// Notes closer together than this share a label, so that labels do not overlap on a phone.
    private static let minLabelDistance = 90
    private static let maxAxisLabels = 6
    private static let slowRead = Duration.milliseconds(500)

    private let run: Recording

    init(_ run: Recording) {
        self.run = run
    }

    var html: String {
        let groups = [leaderLanes, readLanes, gatewayLanes, tokenLanes]
        let drawnGroups = groups.map { "<div class='lanes'>\($0.map(draw).joined())</div>" }
        return """
            <figure><div class='scale marks'>\(noteLabels)</div>\(drawnGroups.joined())\
            <div class='scale'>\(axisLabels)</div></figure>
            """
    }

    // MARK: Lanes

    private var leaderLanes: [Lane] {
        run.rolesByNode.sorted { $0.key < $1.key }.map { node, samples in
            var periods: [Period] = []
            for (sample, next) in zip(samples, samples.dropFirst()) where sample.isLeader && next.isLeader {
                periods.append(Period(start: sample.time, end: next.time))
            }
            return Lane(
                title: Localized(en: "\(node) is leader", zh: "\(node) 是 leader"),
                style: .plain,
                periods: periods
            )
        }
    }

    private var readLanes: [Lane] {
        let good = run.reads.filter { !$0.hasFailed && !$0.isDead }.map { Period(start: $0.end, end: $0.end) }
        let slow = run.reads.filter { $0.end - $0.start > Self.slowRead }.map { Period(start: $0.start, end: $0.end) }
        let failed = run.reads.filter(\.hasFailed).map { Period(start: $0.start, end: $0.end) }
        let dead = run.reads.filter(\.isDead).map { Period(start: $0.end, end: $0.end) }
        return [
            Lane(title: Localized(en: "successful reads", zh: "读取成功"), style: .healthy, periods: good),
            Lane(title: Localized(en: "reads over 0.5 s", zh: "读取超过 0.5 秒"), style: .warning, periods: slow),
            Lane(title: Localized(en: "failed reads", zh: "读取失败"), style: .critical, periods: failed),
            Lane(title: Localized(en: "dead tokens", zh: "读到失效 token"), style: .critical, periods: dead),
        ]
    }

    private var gatewayLanes: [Lane] {
        [
            callLane(Localized(en: "successful calls", zh: "调用成功"), .healthy) { $0.outcome == .succeeded },
            callLane(Localized(en: "not sent", zh: "调用未发出"), .warning) { $0.outcome == .notSent },
            callLane(Localized(en: "WeChat errors", zh: "微信返回错误"), .warning) { $0.outcome == .rejectedByWeChat },
            callLane(Localized(en: "no response", zh: "调用无响应"), .warning) { $0.outcome == .noResponse },
            callLane(Localized(en: "executed twice", zh: "重复执行"), .critical, where: \.wasRepeated),
            Lane(
                title: Localized(en: "other failures", zh: "其他请求失败"),
                style: .warning,
                periods: run.failedChecks.map { Period(start: $0.start, end: $0.end) }
            ),
        ]
    }

    private func callLane(_ title: Localized, _ style: Lane.Style, where isShown: (GatewayCall) -> Bool) -> Lane {
        let periods = run.gatewayCalls.filter(isShown).map { Period(start: $0.start, end: $0.end) }
        return Lane(title: title, style: style, periods: periods)
    }

    private var tokenLanes: [Lane] {
        let rotations = run.tokenCalls.filter(\.didIssueToken).map { Period(start: $0.start, end: $0.end) }
        let others = run.tokenCalls.filter { !$0.didIssueToken }.map { Period(start: $0.start, end: $0.end) }
        return [
            Lane(title: Localized(en: "new tokens", zh: "获取新 token"), style: .plain, periods: rotations),
            Lane(title: Localized(en: "other token calls", zh: "其他 token 请求"), style: .plain, periods: others),
        ]
    }

    // MARK: Drawing

    /// Clamps anything that ended after the load to the right edge.
    private func x(at time: Duration) -> Int {
        guard time < run.length else { return Self.width }
        return Int(time / run.length * Double(Self.width))
    }

    private func draw(_ lane: Lane) -> String {
        // Thousands of reads map to a few hundred positions, so draw identical boxes only once.
        let boxes = Set(lane.periods.map { "M\(x(at: $0.start)) 0H\(x(at: $0.end))V1H\(x(at: $0.start))Z" })
        let noteLines = run.notes.map { "M\(x(at: $0.time)) 0V1" }
        return """
            <small>\(lane.title.html)</small>\
            <svg viewBox='0 0 \(Self.width) 1' preserveAspectRatio='none' aria-hidden='true'>\
            <path class='\(lane.style.rawValue)' d='\(boxes.sorted().joined())'/>\
            <path class='note' d='\(noteLines.joined())'/></svg>
            """
    }

    private var noteLabels: String {
        var groups: [(x: Int, numbers: ClosedRange<Int>)] = []
        for (number, note) in zip(1..., run.notes) {
            let position = x(at: note.time)
            if let last = groups.last, position - last.x < Self.minLabelDistance {
                groups[groups.count - 1].numbers = last.numbers.lowerBound...number
            } else {
                groups.append((position, number...number))
            }
        }

        let labels = groups.map { x, numbers in
            let text = numbers.count == 1 ? "\(numbers.lowerBound)" : "\(numbers.lowerBound)–\(numbers.upperBound)"
            return label(text, at: x)
        }
        return labels.joined()
    }

    private var axisLabels: String {
        let seconds = Int(run.length.wholeSeconds)
        let marks = stride(from: 0, through: seconds, by: seconds / Self.maxAxisLabels + 1)
        return marks.map { label("\($0) s", at: x(at: .seconds($0))) }.joined()
    }

    private func label(_ text: String, at x: Int) -> String {
        "<span style='left:\(Double(x * 100) / Double(Self.width))%'>\(text)</span>"
    }
}
