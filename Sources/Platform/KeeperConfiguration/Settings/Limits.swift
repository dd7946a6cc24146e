/// How many requests a client may send: per second to one node, or per day to the cluster.
///
/// Nil means unlimited.
package struct Limits: Sendable, Equatable {
    /// Requests that return a token, a ticket or a signature.
    package var reads: Int?
    /// Reports that WeChat rejected a token.
    package var reports = 20
    /// Calls through the gateway.
    package var calls: Int?
    /// Calls with the app's token, on all nodes together, in one day in Beijing.
    package var dailyCalls: Int?

    /// The `limits` section of `Client.settings`.
    var settings: JSONValue {
        let rates = ["reads": reads, "reports": reports, "calls": calls].compactMapValues(\.self)
        var settings = rates.mapValues { JSONValue.text("\($0)/s") }
        settings["daily-calls"] = dailyCalls.map { .text("\($0)") }
        return .mapping(settings)
    }
}
