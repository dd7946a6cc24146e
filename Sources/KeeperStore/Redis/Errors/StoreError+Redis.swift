import Basics
import Certificates
import KeeperCore
import RedisClient

extension StoreError {
    /// Converts an error of the Redis client, dropping any text that came from Redis.
    init(_ error: RedisError) {
        self =
            switch error {
            case .errorReply(let text): .rejected(StoreRefusal(redisError: text.reveal()))
            case .unexpectedReply: .rejected(.redis(.unexpectedReply))
            case .timedOut: .timedOut
            case .cannotConnect(let address, let cause): .unreachable(.server(address: address, cause: .init(cause)))
            case .hostUnknown: .unreachable(.hostUnknown)
            case .connectionRefused: .unreachable(.refused)
            case .closed: .unreachable(.closed)
            case .noAnswer: .unreachable(.noAnswer)
            case .protocolViolation: .unreachable(.unexpectedReply)
            case .tls(let failure): .unreachable(ConnectionFailure(failure))
            case .system(let description): .unreachable(.systemError(Excerpt(description)))
            case .noSentinel(let cause): .unreachable(.noSentinel(cause: StoreError(cause)))
            case .sentinelsRefuse: .unreachable(.sentinelsRefuse)
            case .unknownMaster(let name): .unreachable(.unknownMaster(name: name))
            }
    }
}

extension ConnectionFailure {
    fileprivate init(_ failure: TLSFailure) {
        self =
            switch failure {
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

extension RedisError {
    /// Why Redis rejected the command, or nil if it did not reply.
    var refusalReason: StoreRefusal.RedisReason? {
        StoreError(self).refusal?.redisReason
    }

    /// Whether the command is forbidden, renamed or unknown.
    var isDenial: Bool {
        let reason = refusalReason
        return reason == .noPermission || reason == .commandUnavailable
    }
}
