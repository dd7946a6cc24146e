import Basics
import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore
import Storage

/// What a node remembers about its cluster secrets from one start to the next, in the file `rotation`.
///
/// The file names the secrets only by hash. It is not encrypted, because it must be readable after the wrong secret
/// was removed. All times are in Unix seconds.
package struct SecretLedger: Equatable, Codable, Sendable {
    package static let fileName = "rotation"

    /// `hasReencrypted` is always false here, because every process has to check that again.
    package private(set) var use: SecretUse
    /// Whether a node is known to have written with the secondary secret since the last complete sweep.
    var hasSecondaryData = false
    /// True only if the ledger was saved at shutdown, after the node had stopped issuing passes.
    var coversAllPasses = false

    /// Creates the ledger of a node that is starting with `secrets`.
    ///
    /// - Parameters:
    ///   - last: The ledger of the previous run, or nil if there is none.
    ///   - passExpiry: When a pass issued now would expire. This is the worst case for any unrecorded passes.
    init(_ secrets: SecretUse, after last: SecretLedger?, passExpiry: Int) {
        use = secrets
        guard let last else {
            if let secondary = secrets.secondary {
                recordPasses([secondary: passExpiry])
            }
            return
        }

        recordPasses(last.use.passExpiries)
        if !last.coversAllPasses {
            recordPasses([last.use.primary: passExpiry])
        }

        guard let secondary = secrets.secondary else { return }
        let isSwap = last.use.primary == secondary
        let isSweepUnfinished = last.use.secondary == secondary && last.hasSecondaryData
        hasSecondaryData = isSwap || isSweepUnfinished
    }

    /// Keeps the latest expiry for each of the node's secrets.
    mutating func recordPasses(_ expiries: [Fingerprint: Int]) {
        let relevant = expiries.filter { use.accepts($0.key) }
        use.passExpiries.merge(relevant, uniquingKeysWith: max)
    }

    /// Whether starting with `next` would continue a rotation without a secret that stored data still needs.
    ///
    /// Replacing every secret is not a rotation. It is the only way to recover from a lost secret.
    package func losesData(with next: SecretUse) -> Bool {
        guard let secondary = use.secondary else { return false }
        let keepsOnlyPrimary = next.accepts(use.primary) && !next.accepts(secondary)
        let keepsOnlySecondary = next.accepts(secondary) && !next.accepts(use.primary)
        return keepsOnlySecondary || (keepsOnlyPrimary && hasSecondaryData)
    }

    /// Whether starting with `next` may invalidate passes that have not expired.
    package func losesPasses(with next: SecretUse, at now: Int) -> Bool {
        use.passExpiries.contains { secret, expiry in !next.accepts(secret) && now < expiry }
    }

    /// Reads the file in a state directory, or returns nil if it is missing or damaged.
    ///
    /// It blocks the calling thread.
    package static func read(in folder: String) -> SecretLedger? {
        guard let json = FileManager.default.contents(atPath: "\(folder)/\(fileName)") else { return nil }
        return try? JSON.decode(SecretLedger.self, from: Array(json))
    }

    func write(in folder: String) throws(StoreError) {
        try OpenFile.replace(Self.fileName, in: folder, with: Data(JSON.encode(self)))
    }
}

extension SecretUse {
    /// Identifies the configured secrets.
    ///
    /// A secondary secret that equals the primary counts as none.
    package init(_ cluster: ClusterSettings) {
        let secondary = cluster.secondarySecret == cluster.secret ? nil : cluster.secondarySecret
        self.init(
            primary: Fingerprint(hashing: cluster.secret.reveal()),
            secondary: secondary.map { Fingerprint(hashing: $0.reveal()) }
        )
    }

    /// The names of the members that cannot read what this node writes.
    package func membersLackingPrimary(among members: [NodeStatus]) -> [NodeName] {
        members.filter { $0.secrets?.accepts(primary) == false }.map(\.name)
    }
}
