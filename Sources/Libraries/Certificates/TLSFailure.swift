import Basics
import FoundationEssentials
package import NIOCore
import NIOSSL

/// The reason a client TLS connection failed.
///
/// Each case calls for a different fix.
package enum TLSFailure: Error, Equatable {
    /// The server does not support TLS 1.2 or later on this port.
    case unsupportedVersion
    /// The server requires a client certificate, and ours is missing, expired or not trusted.
    case clientCertificateRejected
    /// The server's certificate is for another name or address.
    case wrongHost
    /// The server's certificate has expired or is not valid yet.
    case outOfDate
    /// The server's certificate is not signed by a CA that we trust.
    case unknownAuthority
    /// The server closed the connection without saying why.
    case closed
    /// Any other failure, usually with BoringSSL's name for it.
    case other(String)

    /// Classifies an error that `pipeline` has caught, or returns nil if it is not a TLS error.
    ///
    /// Call this on the event loop.
    package init?(_ error: any Error, in pipeline: ChannelPipeline) {
        switch error {
        case let failure as TLSFailure:
            self = failure
        case NIOSSLError.uncleanShutdown:
            self = .closed
        case NIOSSLError.handshakeFailed(.sslError(let stack)), BoringSSLError.sslError(let stack):
            let handler = try? pipeline.syncOperations.handler(type: NIOSSLClientHandler.self)
            self.init(stack, serverCertificate: handler?.peerCertificate)
        default:
            return nil
        }
    }

    private init(_ stack: [BoringSSLInternalError], serverCertificate: NIOSSLCertificate?) {
        if stack.contains(.eofDuringHandshake) {
            self = .closed
            return
        }

        // The last entry of the stack is the most general. The earlier ones are lower-level details.
        let reason = stack.last.map(Self.reason) ?? "UNKNOWN"
        switch reason {
        case "WRONG_VERSION_NUMBER", "UNSUPPORTED_PROTOCOL", "TLSV1_ALERT_PROTOCOL_VERSION":
            self = .unsupportedVersion

        // An alert means that the server rejected us. TLS 1.2 has no specific alert for a missing certificate.
        case "TLSV1_ALERT_CERTIFICATE_REQUIRED", "TLSV1_ALERT_UNKNOWN_CA", "SSLV3_ALERT_BAD_CERTIFICATE",
            "SSLV3_ALERT_CERTIFICATE_EXPIRED", "SSLV3_ALERT_CERTIFICATE_REVOKED", "SSLV3_ALERT_CERTIFICATE_UNKNOWN",
            "SSLV3_ALERT_HANDSHAKE_FAILURE", "HANDSHAKE_FAILURE_ON_CLIENT_HELLO":
            self = .clientCertificateRejected

        // NIOSSL does not say why a chain was rejected, so check the dates again here.
        case "CERTIFICATE_VERIFY_FAILED":
            if let serverCertificate, serverCertificate.isOutOfDate {
                self = .outOfDate
            } else {
                self = .unknownAuthority
            }

        default:
            self = .other(reason)
        }
    }

    /// Extracts BoringSSL's name for an error.
    ///
    /// NIOSSL exposes it only inside a description such as this one:
    /// `Error: 268435703 error:100000f7:SSL routines:OPENSSL_internal:WRONG_VERSION_NUMBER at tls_record.cc:127`.
    private static func reason(for error: BoringSSLInternalError) -> String {
        let words = error.description.split(separator: " ")
        let prefix = ":OPENSSL_internal:"
        for word in words {
            if let range = word.firstRange(of: prefix) {
                return String(word[range.upperBound...])
            }
        }
        return error.description
    }
}

extension NIOSSLCertificate {
    fileprivate var isOutOfDate: Bool {
        let now = Date.now.unixSeconds
        return now < notValidBefore || notValidAfter < now
    }
}
