/// Identifies the requests that are judged together: one program's requests of one kind for one app.
package struct OutcomeSeries: Hashable, Codable, Sendable {
    /// The sender of a request, as far as it is known.
    package enum Program: Hashable, Codable, Sendable {
        case client(id: String)
        case subscriber(id: String)
        /// The sender of a push. It is verified if the push has a valid, recent signature.
        case weChat(isVerified: Bool)
        /// It makes requests that need no key: certain gateway calls, or ticket reads with the app's token.
        case keyless(address: String)
        /// It is on a private network, and its key is wrong, has expired or is not allowed from this address.
        ///
        /// A misconfigured program repeats its key, whereas a scanner's guesses each get a different `hash`.
        case rejectedKey(address: String, hash: String)
        case unauthenticated(address: String)
    }

    /// The kinds of request, which are judged separately so that token reads cannot hide failing logins.
    ///
    /// The raw values are metric labels.
    package enum Kind: String, Codable, Sendable {
        case token, ticket, report, call, login, pull, push, reply, scrape
        /// The request has an unknown path, or is not even HTTP.
        case other
    }

    /// Stands for every app that is not configured, so that callers cannot create series by making up names.
    package static let unknownApp = "*"

    let program: Program
    let kind: Kind
    let app: String?

    /// Creates a series.
    ///
    /// - Parameter app: The id of a configured app, `unknownApp`, or nil if the request names none.
    package init(of kind: Kind, by program: Program, app: String? = nil) {
        self.program = program
        self.kind = kind
        self.app = app
    }

    /// Whether failures can go to the webhook, which anyone on the internet must be unable to cause.
    var canPage: Bool {
        switch program {
        case .client, .subscriber, .rejectedKey: true
        case .weChat(let isVerified): isVerified
        case .keyless: kind == .ticket
        case .unauthenticated: false
        }
    }

    /// How long a failure counts: enough for three runs of a daily job.
    ///
    /// If no success can ever offset it, only for those of an hourly job, so that occasional typos do not add up.
    var memory: Duration {
        let hourly = Duration.seconds(3.5 * 3600)
        if case .unauthenticated = program { return hourly }
        return kind == .other || app == Self.unknownApp ? hourly : .seconds(50 * 3600)
    }

    /// The series for this program's requests that fail before their app or signature has been checked.
    ///
    /// Served requests count there too. Otherwise it would have only failures, however rare they are.
    var unchecked: OutcomeSeries? {
        switch program {
        case .client where app != nil: OutcomeSeries(of: kind, by: program)
        case .weChat(isVerified: true): OutcomeSeries(of: kind, by: .weChat(isVerified: false), app: app)
        default: nil
        }
    }

    /// Groups series in the `OutcomeTable`, where a flood evicts only series of the same pool.
    var pool: OutcomeSeries {
        switch program {
        case .client, .subscriber, .weChat: OutcomeSeries(of: kind, by: program)
        case .keyless: OutcomeSeries(of: kind, by: .keyless(address: ""))
        case .rejectedKey: OutcomeSeries(of: kind, by: .rejectedKey(address: "", hash: ""))
        case .unauthenticated: OutcomeSeries(of: kind, by: .unauthenticated(address: ""))
        }
    }

    /// Names the series in an alarm's subject.
    var name: String {
        let sender =
            switch program {
            case .client(let id), .subscriber(let id): id
            case .weChat(let isVerified): isVerified ? "verified" : "unverified"
            case .keyless(let address), .unauthenticated(let address): address
            case .rejectedKey(let address, let hash): "\(address) \(hash)"
            }
        return [sender, kind.rawValue, app].compactMap(\.self).joined(separator: " ")
    }
}
