/// How many requests per second a client may send to one node.
///
/// Nil means unlimited.
package struct Limits: Sendable, Equatable {
    /// Requests that return a token, a ticket or a signature.
    package var reads: Int?
    /// Reports that WeChat rejected a token.
    package var reports = 20
    /// Calls through the gateway.
    package var calls: Int?

    /// The `limits` section of `Client.settings`.
    var settings: JSONValue {
        let rates = ["reads": reads, "reports": reports, "calls": calls].compactMapValues(\.self)
        return .mapping(rates.mapValues { .text("\($0)/s") })
    }
}
