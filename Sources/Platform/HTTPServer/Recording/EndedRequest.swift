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
    func record(error: Message? = nil) -> RequestRecord {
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

        let owner = record.client ?? holder?.id ?? formerOwner
        if owner == nil, record.kind == .other { return nil }

        let address = record.address.description
        let isPrivate = requester.hasOnlyPrivateHops && forwarded != Requester.lostOriginMark
        let plausibleKey = key.flatMap { isPlausible($0, in: record) ? $0 : nil }
        guard let identity = owner ?? plausibleKey else {
            return isPrivate ? .unauthenticated(address: address) : nil
        }
        guard isPrivate else { return .unauthenticated(address: address) }
        return .rejectedKey(address: address, hash: Crypto.sha256(identity.utf8).prefix(Self.hashBytes).hex)
    }

    /// Whether the text looks like one of our keys or passes, or like a secret for one of our apps.
    private func isPlausible(_ key: String, in record: RequestRecord) -> Bool {
        guard key.utf8.count >= Client.minKeyBytes else { return false }
        let hasOwnPrefix = Self.ownPrefixes.contains { key.utf8.starts(with: $0.utf8) }
        let namesOwnApp = app(of: record).flatMap(directory.app(id:)) != nil
        let namesOwnCorporation = query["corpid"].map(directory.apps(ofCorporation:))?.isEmpty == false
        return hasOwnPrefix || namesOwnApp || namesOwnCorporation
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

    /// Whether this is a keyless call, or a ticket read that was authorized by the app's token.
    fileprivate var needsNoKey: Bool { client?.isEmpty ?? (app != nil) }
}
