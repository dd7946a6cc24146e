import Basics
import Certificates
package import KeeperCore
package import RedisClient

extension StoreError {
    /// Converts a Redis client error, dropping any text that came from Redis.
    ///
    /// - Parameter script: The script that may have failed, so that the error can name the command that was denied.
    package init(_ error: RedisError, script: LuaScript?) {
        self =
            switch error {
            case .errorReply(let text): .rejected(StoreRejection(redisError: text.reveal(), script: script))
            case .unexpectedReply: .rejected(.redis(.unexpectedReply))
            case .timedOut: .timedOut
            case .cannotConnect(let address, let cause):
                .unreachable(.server(address: address, cause: StoreError(cause, script: nil)))
            case .hostUnknown: .unreachable(.hostUnknown)
            case .connectionRefused: .unreachable(.connectionRefused)
            case .closed: .unreachable(.closed)
            case .noResponse: .unreachable(.noResponse)
            case .protocolViolation: .unreachable(.unexpectedReply)
            case .tls(let failure): .unreachable(ConnectionFailure(failure))
            case .system(let description): .unreachable(.systemError(Excerpt(description)))
            case .noSentinel(let cause): .unreachable(.noSentinel(cause: StoreError(cause, script: nil)))
            case .rejectedBySentinels: .unreachable(.rejectedBySentinels)
            case .sentinelMasterRejected: .rejected(.sentinelMaster)
            case .unknownMaster(let name): .unreachable(.unknownMaster(name: name))
            case .noClusterServer(let cause): .unreachable(.noClusterServer(cause: StoreError(cause, script: nil)))
            case .slotMoved: .unreachable(.slotMoved)
            case .slotMigrating: .unreachable(.slotMigrating)
            case .clusterDown: .unreachable(.clusterDown)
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
    package var rejectionReason: StoreRejection.RedisReason? {
        StoreError(self, script: nil).rejection?.redisReason
    }

    /// Whether the command is forbidden, renamed or unknown.
    package var isDenial: Bool {
        let reason = rejectionReason
        return reason == .noPermission || reason == .commandUnavailable
    }
}
