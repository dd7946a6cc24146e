import Certificates
import KeeperCore
import Synchronization

/// The TLS context that all connections of a store share, so that a reload reaches the server and every sentinel.
final class RedisTLS: Sendable {
    private struct State {
        let settings: TLSClientSettings
        /// Made when a connection first needs it, so that a failure is reported like any other failure to connect.
        var context: TLSClientContext?
    }

    private let state: Mutex<State>

    init(_ settings: TLSClientSettings) {
        state = Mutex(State(settings: settings))
    }

    /// The context for a new connection.
    func context() throws -> TLSClientContext {
        try state.withLock { state in
            let context = try state.context ?? TLSClientContext(state.settings)
            state.context = context
            return context
        }
    }

    /// Uses `settings` from the next connection on.
    func renew(_ settings: TLSClientSettings) {
        state.withLock { $0 = State(settings: settings) }
    }
}

extension TLSFailure {
    var connectionFailure: ConnectionFailure {
        switch self {
        case .unsupportedVersion: .tls(.unsupportedVersion)
        case .clientCertificateRejected: .tls(.clientCertificateRejected)
        case .wrongHost: .tls(.wrongName)
        case .outOfDate: .tls(.wrongDate)
        case .unknownAuthority: .tls(.unknownAuthority)
        case .closed: .closed
        case .other(let detail): .tls(.other(detail: Excerpt(detail)))
        }
    }
}
