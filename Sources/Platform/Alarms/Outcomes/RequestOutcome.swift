package import Localization

/// Whether one request was served, and for whom.
package struct RequestOutcome: Sendable {
    /// The program that made a request, as far as it is known.
    package enum Program: Hashable, Codable, Sendable {
        case client(id: String)
        /// It has a client's key, but the key has expired or is not allowed from this address.
        ///
        /// It is counted apart from the client, whose other servers may be working.
        case lockedOut(client: String, address: String)
        /// It sent no key, or an unknown one.
        ///
        /// `credential` is a short hash of what it sent, if that could be meant for this cluster. A misconfigured
        /// program repeats its credential, whereas a scanner guesses, even if both are behind one load balancer.
        case unknown(address: String, credential: String?)
        /// An unknown caller on the internet, which appears only in the metrics.
        case scanner
        /// It makes the gateway calls that need no key.
        case keyless(address: String)
        case subscriber(id: String)
        /// The sender of a push. It is verified if it has signed this push or an earlier one with an app's Token.
        case weChat(isVerified: Bool)
    }

    /// The kinds of request, which are judged separately so that token reads cannot hide failing logins.
    ///
    /// The raw values are metric labels.
    package enum Kind: String, Codable, Sendable {
        case token, ticket, report, call, login, pull, push, reply, scrape
        /// The request has an unknown path, or is not even HTTP.
        case other
    }

    let program: Program
    let kind: Kind
    let app: String?
    /// The path or the ticket type.
    let resource: String?
    let failure: Message?
    /// WeChat's error about one user, such as a bad login code, in a request that otherwise counts as served.
    package var userError: Message?
    /// How long the request took to fail.
    package var wait = Duration.zero

    /// Creates an outcome, whose strings must be short and free of secrets.
    ///
    /// - Parameter failure: Why the request failed and what to do, or nil if it was served. The alarm quotes it.
    package init(of kind: Kind, by program: Program, app: String? = nil, resource: String? = nil, failure: Message?) {
        self.program = program
        self.kind = kind
        self.app = app
        self.resource = resource
        self.failure = failure
    }

    /// The only series in which a `userError` counts as a failure, or nil if this request cannot have one.
    var userErrorSeries: OutcomeSeries? {
        guard case .client = program, kind == .call || kind == .login, failure == nil else { return nil }
        return OutcomeSeries(program: program, kind: kind, app: app, countsUserErrors: true)
    }

    /// Calls `body` with each series that this outcome counts toward, without allocating.
    func forEachSeries(_ body: (OutcomeSeries) -> Void) {
        let main = OutcomeSeries(program: program, kind: kind, app: app)
        switch program {
        case .client:
            body(main)
            // Requests that fail before their app is known are compared with those that were served for any app.
            if failure == nil, app != nil {
                body(OutcomeSeries(program: program, kind: kind))
            }
            if let resource {
                body(OutcomeSeries(program: program, kind: kind, resource: resource))
            }
        case .unknown(let address, let credential):
            if credential != nil {
                body(main)
            }
            body(OutcomeSeries(program: .unknown(address: address, credential: nil), kind: kind, reason: failure?.code))
        case .weChat:
            body(main)
            // A genuine push proves that the unverified ones are forged.
            if failure == nil {
                body(OutcomeSeries(program: .weChat(isVerified: false), kind: kind, app: app))
            }
        case .keyless:
            body(OutcomeSeries(program: program, kind: kind, resource: resource))
        case .lockedOut, .subscriber:
            body(main)
        case .scanner:
            break
        }
    }
}
