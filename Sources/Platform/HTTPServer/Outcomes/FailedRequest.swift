import Alarms
import Basics
package import KeeperConfiguration
import KeeperCore
import Localization

/// Works out who sent a failed request, even if it was rejected before or during authentication.
///
/// The result is shown only to operators, and grants no access.
struct FailedRequest {
    /// Generated keys and passes start with these.
    private static let ownPrefixes = ["wxk_", "wxp_"]
    /// No key or AppSecret is shorter.
    private static let minSecretBytes = 16
    /// WeChat's tokens have more than a hundred characters.
    private static let minTokenBytes = 100
    /// Enough to tell a few programs apart, and too little to confirm a guess at their credentials.
    private static let hashBytes = 3

    private let requester: Requester
    private let details: Attribution.Details
    private let query: RequestParameters
    private let client: String?
    private let credential: String?
    private let requestedApp: String?
    private let isFromPrivateNetwork: Bool

    /// `client` is the client that the error names, and `authorization` and `forwarded` are the request's headers.
    init(_ requester: Requester, client: String?, query: RequestParameters, authorization: String?, forwarded: String?)
    {
        self.requester = requester
        self.query = query
        details = requester.attribution.details
        self.client = details.client ?? client
        requestedApp = details.requestedApp ?? query["from_appid"] ?? query["appid"]
        isFromPrivateNetwork = requester.hasOnlyPrivateHops && forwarded != Requester.lostOriginMark

        // A header without a scheme may be a bare key.
        let headerKey = authorization.map { Authorization($0)?.key ?? $0 }
        let queryKey = query["secret"] ?? query["corpsecret"] ?? query["access_token"]
        credential = details.rejectedKey?.reveal() ?? headerKey ?? queryKey
    }

    func outcome(of kind: RequestOutcome.Kind, cause: Message) -> RequestOutcome {
        let address = requester.address
        let holder = credential.flatMap(directory.holderIncludingExpired)
        var cause = cause
        let program: RequestOutcome.Program

        if let id = credential.flatMap(directory.ownerOfExpiredKey) {
            program = .lockedOut(client: id, address: address.description)
            cause = .keyExpired(client: id)
        } else if let id = client ?? holder?.client.id {
            let isLockedOut = directory.client(id: id)?.mayConnect(from: address) == false
            program = isLockedOut ? .lockedOut(client: id, address: "\(address)") : requester.program(acceptedAs: id)
        } else {
            program = unknownProgram(at: address, requesting: kind)
        }

        let app = details.app?.rawValue ?? requestedApp.map(directory.displayName)
        var outcome = RequestOutcome(of: kind, by: program, app: app, resource: details.resource, failure: cause)
        outcome.wait = details.wait
        return outcome
    }

    private var directory: Directory { requester.directory }

    private func unknownProgram(at address: IPAddress, requesting kind: RequestOutcome.Kind) -> RequestOutcome.Program {
        guard kind != .other else { return .scanner }
        guard let credential, isPlausible(credential) else {
            return isFromPrivateNetwork ? .unknown(address: address.description, credential: nil) : .scanner
        }
        // Anyone can make up a plausible credential, so one from the internet must not reach the webhook.
        let hash = isFromPrivateNetwork ? Crypto.sha256(credential.utf8).prefix(Self.hashBytes).hex : nil
        return .unknown(address: address.description, credential: hash)
    }

    /// Whether the credential looks like a key, a pass or a token, or like a secret for one of our apps.
    private func isPlausible(_ credential: String) -> Bool {
        let bytes = credential.utf8
        guard bytes.count >= Self.minSecretBytes else { return false }

        let hasOwnPrefix = Self.ownPrefixes.contains { bytes.starts(with: $0.utf8) }
        let isToken = query["access_token"] != nil && bytes.count >= Self.minTokenBytes
        let namesOwnApp = requestedApp.flatMap(directory.app(id:)) != nil
        let namesOwnCorporation = query["corpid"].map(directory.apps(ofCorporation:))?.isEmpty == false
        return hasOwnPrefix || isToken || namesOwnApp || namesOwnCorporation
    }
}

extension Directory {
    private static let appidBytes = 18

    /// Returns an appid from a request if it is safe to show, or `*` if it could be a misplaced secret.
    package func displayName(ofRequestedApp name: String) -> String {
        let bytes = name.utf8
        let isAppid =
            bytes.count <= Self.appidBytes && bytes.starts(with: "wx".utf8) && bytes.allSatisfy(\.isAlphanumeric)
        return isAppid || app(id: name) != nil ? name : "*"
    }
}
