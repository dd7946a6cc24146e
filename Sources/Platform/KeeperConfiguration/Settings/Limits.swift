/// How many requests a client may send to one node per second; nil means no limit.
package struct Limits: Sendable, Equatable {
    /// Requests that return a token, a ticket or a signature.
    package var reads: Int?
    /// Reports of a refused token.
    package var reports = 20
    /// Calls through the gateway.
    package var calls: Int?
}
