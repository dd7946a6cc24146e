/// Identifies the requests that are judged together.
struct OutcomeSeries: Hashable, Codable, Sendable {
    /// Each pool has its own capacity, so that unauthenticated callers cannot displace known programs.
    enum Pool {
        case knownPrograms, credentials, resources, addresses
    }

    let program: RequestOutcome.Program
    let kind: RequestOutcome.Kind
    var app: String?
    var resource: String?
    /// The failure's code, for callers that are known only by their address.
    var reason: String?
    /// Whether errors about one user count as failures.
    ///
    /// If every user gets one, the program is probably at fault.
    var countsUserErrors = false

    /// The fewest failures that can be reported.
    ///
    /// A few user errors in a row are a coincidence.
    var minFailures: Int { countsUserErrors ? 10 : 1 }

    var pool: Pool {
        switch program {
        case .client where countsUserErrors: .resources
        case .client: resource == nil ? .knownPrograms : .resources
        case .subscriber, .weChat(isVerified: true): .knownPrograms
        case .lockedOut, .unknown(_, credential: .some): .credentials
        case .unknown, .scanner, .keyless, .weChat: .addresses
        }
    }

    /// Whether failures show that one of the operator's programs is broken.
    ///
    /// The other series may be a scanner, bad input from users, or one path of a program that works otherwise. They are
    /// reported only if all their requests fail, and only on the console.
    var isConclusive: Bool { pool == .knownPrograms || pool == .credentials }
}
