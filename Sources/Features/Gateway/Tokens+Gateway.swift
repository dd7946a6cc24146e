import HTTPServer
import KeeperConfiguration
import KeeperCore
import KeeperNode
import TokenAPI

/// What the gateway needs of the node's tokens.
extension Tokens {
    private static let maxFetchWait = Duration.seconds(5)
    private static let fetchPollInterval = Duration.milliseconds(50)

    /// The app's token.
    ///
    /// It waits a few seconds for one that is being fetched, and throws if there is none.
    func token(of app: App) async throws(APIError) -> Credential {
        let deadline = ContinuousClock.now + Self.maxFetchWait
        // A token that is missing without a reason is being fetched right now.
        while case .missing(nil, _) = node.read(CredentialID(app.id)), .now < deadline, !Task.isCancelled {
            try? await Task.sleep(for: Self.fetchPollInterval)
        }
        return try reading(of: app).credential
    }

    /// Reports that WeChat has rejected a token, and returns another if there is one afterwards.
    func replacement(for rejected: Credential, of app: App, client: Client, from requester: Requester) async -> Token? {
        if let token = token(of: app, otherThan: rejected.token) { return token }
        // Not counted against `limits.reports`: the refusal is WeChat's, and the leader asks once for all.
        _ = try? await refresh(app, because: .report(rejected.fingerprint), for: client, from: requester)
        return token(of: app, otherThan: rejected.token)
    }

    /// Raises the alarm that WeChat rejects this node's address for the app, or clears it with nil.
    func recordAddressRejection(_ failure: FetchFailure?, of app: AppID) {
        node.recordAddressRejection(failure, app: app)
    }

    private func token(of app: App, otherThan rejected: Token) -> Token? {
        guard let token = try? reading(of: app).credential.token, token != rejected else { return nil }
        return token
    }
}
