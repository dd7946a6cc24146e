internal import KeeperCore

/// Figures in Prometheus's text format, version 0.0.4.
///
/// https://github.com/prometheus/docs/blob/main/docs/instrumenting/exposition_formats.md
///
/// Every name begins with `wxkeeper_`. Values of labels are names that need no escaping: letters, digits and a few
/// signs.
struct Exposition {
    private(set) var text = ""

    /// What kind of figure it is.
    enum Kind: String {
        /// It goes up and down.
        case gauge
        /// It only grows, from zero at the start of the process; its name ends with `_total`.
        case counter
        /// How many took how long.
        case histogram
    }

    /// Describes a figure; its samples follow.
    mutating func describe(_ name: String, _ kind: Kind, _ help: String) {
        text += "# HELP wxkeeper_\(name) \(help)\n# TYPE wxkeeper_\(name) \(kind.rawValue)\n"
    }

    /// One sample of the figure described last.
    /// - Parameter labels: as they stand between the braces.
    mutating func sample(_ name: String, _ labels: String, _ value: String) {
        text += "wxkeeper_\(name){\(labels)} \(value)\n"
    }

    mutating func gauge(_ name: String, _ help: String, _ value: String) {
        describe(name, .gauge, help)
        text += "wxkeeper_\(name) \(value)\n"
    }

    mutating func gauge(_ name: String, _ help: String, _ value: some BinaryInteger) { gauge(name, help, "\(value)") }

    mutating func gauge(_ name: String, _ help: String, _ value: Bool) { gauge(name, help, value ? "1" : "0") }

    /// Nothing of what there is not.
    mutating func gauge(_ name: String, _ help: String, _ value: Duration?) {
        if let value { gauge(name, help, Self.seconds(value)) }
    }

    /// - Parameter name: without `_total`.
    mutating func count(_ name: String, _ help: String, _ value: Int) {
        describe(name + "_total", .counter, help)
        text += "wxkeeper_\(name)_total \(value)\n"
    }

    /// One sample for each thing that can happen.
    /// - Parameter name: without `_total`.
    mutating func count<Kind>(_ name: String, _ help: String, _ tally: Tally<Kind>, _ labels: (Kind) -> String) {
        describe(name + "_total", .counter, help)
        for kind in Kind.allCases { sample(name + "_total", labels(kind), "\(tally[kind])") }
    }

    mutating func histogram(_ name: String, _ help: String, _ histogram: Histogram) {
        describe(name, .histogram, help)
        var total = 0
        for (limit, count) in zip(Histogram.limits, histogram.counts) {
            total += count
            sample(name + "_bucket", "le=\"\(Double(limit.milliseconds) / 1000)\"", "\(total)")
        }
        total += histogram.counts.last ?? 0
        sample(name + "_bucket", "le=\"+Inf\"", "\(total)")
        text += "wxkeeper_\(name)_sum \(histogram.sum.inSeconds)\nwxkeeper_\(name)_count \(total)\n"
    }

    /// Seconds with three decimals.
    static func seconds(_ duration: Duration) -> String {
        let milliseconds = duration.atLeastZero.milliseconds
        let rest = String(milliseconds % 1000)
        return "\(milliseconds / 1000).\(String(repeating: "0", count: 3 - rest.count))\(rest)"
    }
}
