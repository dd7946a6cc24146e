import Alarms
import Basics
import KeeperConfiguration
import KeeperCore
import Localization
import Synchronization

/// Completes a request's record, and works out who sent it even if it was rejected before authentication.
///
/// The result is shown only to operators, and grants no access.
struct EndedRequest {
    /// Generated keys and passes start with these.
    private static let ownPrefixes = ["wxk_", "wxp_"]
    /// WeChat's tokens have more than a hundred characters.
    private static let minTokenBytes = 100
    /// Enough to tell a few programs apart, and too little to confirm a guess at their keys.
    private static let hashBytes = 3

    let requester: Requester
    let query: RequestParameters
    /// The `Authorization` header.
    let authorization: String?
    /// The `Forwarded` header.
    let forwarded: String?

    /// Returns the final record.
    ///
    /// - Parameter error: What the handler threw. A more specific error that it has recorded takes precedence.
    func finalRecord(error: Message? = nil) -> RequestRecord {
        var record = requester.attribution.details
        record.address = requester.address
        record.error = record.error ?? error

        // A push has a signature instead of a key, so its receiver chooses the series.
        guard let kind = record.kind, kind != .push, record.call?.isOverQuota != true else { return record }

        if let client = record.client, record.keyDigest != nil {
            record.series = OutcomeSeries(of: kind, by: .client(id: client), app: app(of: record))
        } else if record.needsNoKey {
            record.series = OutcomeSeries(
                of: kind,
                by: .keyless(address: "\(record.address)"),
                app: record.app?.rawValue
            )
        } else if record.error != nil {
            let formerOwner = key.flatMap(directory.ownerOfExpiredKey)
            if let formerOwner {
                record.error = .keyExpired(client: formerOwner)
            }
            let program = rejectedProgram(of: record, formerOwner: formerOwner)
            record.series = program.map { OutcomeSeries(of: kind, by: $0, app: app(of: record)) }
        }
        return record
    }

    private var directory: Directory { requester.directory }

    /// What the caller sent as its key, in any of the places where keys are accepted.
    private var key: String? {
        let rejectedKey = requester.attribution.claims.withLock { $0.rejectedKey }
        // A header without a scheme may be a bare key.
        let headerKey = authorization.map { Authorization($0)?.key ?? $0 }
        let queryKey = query["secret"] ?? query["corpsecret"] ?? query["access_token"]
        return rejectedKey?.reveal() ?? headerKey ?? queryKey
    }

    private func app(of record: RequestRecord) -> String? {
        if let app = record.app { return app.rawValue }
        // In a call, `appid` is a parameter for WeChat.
        let parameter = record.kind == .call ? "from_appid" : "appid"
        let claimedApp = requester.attribution.claims.withLock { $0.app }
        guard let name = claimedApp ?? query[parameter] else { return nil }
        return directory.app(id: name) == nil ? OutcomeSeries.unknownApp : name
    }

    /// Returns nil for a request that is probably a scanner's.
    private func rejectedProgram(of record: RequestRecord, formerOwner: String?) -> OutcomeSeries.Program? {
        let key = key
        let holder = key.flatMap(directory.holder(ofKey:))?.client
        if let holder, holder.mayConnect(from: record.address) { return .client(id: holder.id) }

        // A program may use its pass until that expires. From the internet, an old pass could be anyone's.
        let passOwner = record.client.flatMap(directory.client(id:))
        if let passOwner, passOwner.mayConnect(from: record.address), isPrivate { return .client(id: passOwner.id) }

        let owner = record.client ?? holder?.id ?? formerOwner
        if owner == nil, record.kind == .other { return nil }

        let address = record.address.description
        guard let identity = owner ?? key.flatMap({ identity(ofUnknownKey: $0, in: record) }) else {
            return isPrivate ? .unauthenticated(address: address) : nil
        }
        guard isPrivate else { return .unauthenticated(address: address) }
        return .rejectedKey(address: address, hash: Crypto.sha256(identity.utf8).prefix(Self.hashBytes).hex)
    }

    private var isPrivate: Bool { requester.hasOnlyPrivateHops && forwarded != Requester.lostOriginMark }

    /// Returns what a misconfigured program would keep sending, or nil if the key is probably not meant for us.
    private func identity(ofUnknownKey key: String, in record: RequestRecord) -> String? {
        guard key.utf8.count >= Client.minKeyBytes else { return nil }
        let hasOwnPrefix = Self.ownPrefixes.contains { key.utf8.starts(with: $0.utf8) }
        // A program that sends WeChat's own tokens to the gateway fetches another after each rejection.
        if record.kind == .call, !hasOwnPrefix, key.utf8.count >= Self.minTokenBytes { return "token" }

        let namesOwnApp = app(of: record).flatMap(directory.app(id:)) != nil
        let namesOwnCorporation = query["corpid"].map(directory.hasCorporation) == true
        let isPlausible = hasOwnPrefix || namesOwnApp || namesOwnCorporation
        return isPlausible ? key : nil
    }
}

extension RequestRecord {
    /// Creates the record for a failure of TLS or HTTP itself, which happens before the caller can be identified.
    init(protocolError: Message, on connection: Connection) {
        self.init(kind: .other, address: connection.peerAddress, error: protocolError)
        if address.isPrivate {
            series = OutcomeSeries(of: .other, by: .unauthenticated(address: "\(address)"))
        }
    }

    fileprivate var needsNoKey: Bool {
        let isKeylessCall = client == ""
        let isAuthorizedByToken = client == nil && app != nil
        return isKeylessCall || isAuthorizedByToken
    }
}
