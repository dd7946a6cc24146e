import Alarms
import Basics
import KeeperCore
import Localization

/// Where the server counts outcomes.
///
/// Handlers need not call these. They throw an `APIError`, or set `Attribution.Details.error`.
extension OutcomeLedger {
    /// Counts a request that has ended, unless its attribution has no `kind`.
    ///
    /// - Parameters:
    ///   - error: What the handler threw, if anything.
    ///   - authorization: The `Authorization` header.
    ///   - forwarded: The `Forwarded` header, which matters only if the request failed.
    func record(
        _ requester: Requester,
        error: APIError?,
        query: RequestParameters,
        authorization: String?,
        forwarded: String? = nil
    ) {
        let details = requester.attribution.details
        guard let kind = details.kind else { return }

        if let cause = details.error ?? error?.message {
            let request = FailedRequest(
                requester,
                client: error?.client,
                query: query,
                authorization: authorization,
                forwarded: forwarded
            )
            record(request.outcome(of: kind, cause: cause))
        } else if let client = details.client {
            let program = requester.program(acceptedAs: client)
            var outcome = RequestOutcome(
                of: kind,
                by: program,
                app: details.app?.rawValue,
                resource: details.resource,
                failure: nil
            )
            outcome.userError = details.userError
            record(outcome)
        }
    }

    /// Counts a failure of TLS or HTTP itself, which happens before the caller can be identified.
    func record(_ cause: Message, on connection: Connection) {
        let address = connection.peerAddress
        let program: RequestOutcome.Program =
            address.isPrivate ? .unknown(address: "\(address)", credential: nil) : .scanner
        record(RequestOutcome(of: .other, by: program, failure: cause))
    }
}

extension Requester {
    /// `client` is empty for a keyless call.
    func program(acceptedAs client: String) -> RequestOutcome.Program {
        client.isEmpty ? .keyless(address: address.description) : .client(id: client)
    }
}
