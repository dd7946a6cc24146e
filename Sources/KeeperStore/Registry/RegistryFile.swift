package import Basics
import Dispatch
import FoundationEssentials
package import KeeperCore
import Synchronization
import Threads

/// A node's own copy of the registry's entries: lines of JSON, sealed as a whole and replaced atomically.
///
/// The file appears with the first entry, so a node that only uses its configuration needs no folder.
package final class RegistryFile: Sendable {
    /// The file exists, but cannot be read or does not open.
    ///
    /// Starting without it could bring a revoked key back.
    package struct Unusable: Error {
        package let path: String
    }

    package struct Contents: Sendable {
        package var records: [[UInt8]] = []
        /// Whether they came from under another seal or from another file, and so have yet to be saved here.
        package var needsSaving = false
        /// The path of a copy that this node has written since, under another `cluster.name`; it was not read.
        package var laterCopy: String?
    }

    private struct ClusterMember {
        let cluster: String
        let secret: Secret
        let previousSecret: Secret?
    }

    private static let singleNodeName = "registry"
    private static let clusterPrefix = "registry-"
    private static let sealPurpose = "registry file"
    private static let newline = UInt8(ascii: "\n")
    private static let writeTimeout = Duration.seconds(2)

    private let folder: String
    private let name: String
    private let node: NodeName
    private let seal: Seal
    /// Nil for a single node.
    private let member: ClusterMember?
    /// Writing blocks, so it happens here.
    private let queue = DispatchQueue(label: "registry-file")
    private let isWriting = Atomic(false)

    /// The copy of a single node, under the secret of its `FileStore`.
    ///
    /// Its name has no node id, because a container gets a new host name at every start.
    package init(folder: String, node: NodeName, secret: Secret) {
        self.folder = folder
        self.node = node
        name = Self.singleNodeName
        seal = Seal(secret: secret, cluster: "")
        member = nil
    }

    /// The copy of one node of a cluster; other nodes and clusters may share the folder.
    package init(folder: String, cluster: String, node: NodeName, secret: Secret, previousSecret: Secret?) {
        self.folder = folder
        self.node = node
        name = "\(Self.clusterPrefix)\(cluster)@\(node)"
        seal = Seal(secret: secret, cluster: cluster)
        member = ClusterMember(cluster: cluster, secret: secret, previousSecret: previousSecret)
    }

    /// Reads the file, and blocks meanwhile.
    ///
    /// A node of a cluster that has no copy yet takes over what it has kept under another `node.id`, under another
    /// `cluster.name` whose secret is now `cluster.previous-secret`, or else as a single node.
    package func read() throws(Unusable) -> Contents {
        guard let sealed = try bytes(of: name) else {
            var inherited = recordsUnderFormerNames()
            if inherited.isEmpty {
                inherited = try recordsOfSingleNode()
            }
            if inherited.isEmpty { return Contents(laterCopy: laterCopy()) }
            return Contents(records: inherited, needsSaving: true)
        }
        if let records = Self.records(in: sealed, under: seal) {
            return Contents(records: records, laterCopy: laterCopy())
        }

        guard let member, let previousSecret = member.previousSecret,
            let records = Self.records(in: sealed, under: Seal(secret: previousSecret, cluster: member.cluster))
        else { throw Unusable(path: "\(folder)/\(name)") }
        return Contents(records: records, needsSaving: true)
    }

    /// Returns once the records are on disk; after `timedOut` they may still get there.
    package func write(_ records: [[UInt8]]) async throws(StoreError) {
        try await onQueue { [self] () throws(StoreError) in
            var plain: [UInt8] = []
            plain.reserveCapacity(records.reduce(0) { $0 + $1.count + 1 })
            for record in records {
                plain.append(contentsOf: record)
                plain.append(Self.newline)
            }
            try OpenFile.replace(name, in: folder, with: seal.seal(bytes: plain, for: Self.sealPurpose))
        }
    }

    /// Throws if `write` would fail, as far as writing a small file can tell.
    package func checkWritable() async throws(StoreError) {
        try await onQueue { [self] () throws(StoreError) in
            let trialName = name + ".trial"
            try OpenFile.replace(trialName, in: folder, with: Data([Self.newline]))
            try? FileManager.default.removeItem(atPath: "\(folder)/\(trialName)")
        }
    }

    // MARK: Reading

    /// The id is the host name by default, which changes with every new container.
    private func recordsUnderFormerNames() -> [[UInt8]] {
        guard let member else { return [] }

        var records: [[UInt8]] = []
        for name in namesOfClusterCopies() {
            guard let sealed = try? bytes(of: name) else { continue }
            let cluster = String(name.dropFirst(Self.clusterPrefix.count).prefix { $0 != "@" })
            let secrets = cluster == member.cluster ? [member.secret, member.previousSecret] : [member.previousSecret]
            for case let secret? in secrets {
                records += Self.records(in: sealed, under: Seal(secret: secret, cluster: cluster)) ?? []
            }
        }
        return records
    }

    private func recordsOfSingleNode() throws(Unusable) -> [[UInt8]] {
        guard let member, let sealed = try bytes(of: Self.singleNodeName) else { return [] }
        // A single node that still runs is not our former self, and fetching its apps could replace its tokens.
        guard (try? OpenFile.lock(StateFile.lockName, in: folder)) != nil else { return [] }

        // Its secret is still in the folder, or has become the cluster's.
        for secret in [FileStore.secret(in: folder), member.secret, member.previousSecret].compactMap(\.self) {
            if let records = Self.records(in: sealed, under: Seal(secret: secret, cluster: "")) { return records }
        }
        throw Unusable(path: "\(folder)/\(Self.singleNodeName)")
    }

    private func laterCopy() -> String? {
        let ownDate = modificationDate(of: name)
        let later = namesOfClusterCopies().first { $0.hasSuffix("@\(node)") && modificationDate(of: $0) > ownDate }
        return later.map { "\(folder)/\($0)" }
    }

    private func namesOfClusterCopies() -> [String] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        return names.filter { $0.hasPrefix(Self.clusterPrefix) }
    }

    /// The distant past if there is no such file.
    private func modificationDate(of name: String) -> Date {
        let attributes = try? FileManager.default.attributesOfItem(atPath: "\(folder)/\(name)")
        return attributes?[.modificationDate] as? Date ?? .distantPast
    }

    /// Nil if there is no such file.
    private func bytes(of name: String) throws(Unusable) -> Data? {
        let path = "\(folder)/\(name)"
        guard FileManager.default.fileExists(atPath: path) else { return nil }
        guard let bytes = FileManager.default.contents(atPath: path) else { throw Unusable(path: path) }
        return bytes
    }

    private static func records(in sealed: Data, under seal: Seal) -> [[UInt8]]? {
        guard let plain = seal.open(bytes: sealed, for: sealPurpose) else { return nil }
        return [UInt8](plain).split(separator: newline).map(Array.init)
    }

    // MARK: Writing

    /// Creates the folder and runs `work`; a disk that hangs holds up one piece of work, and fails all later ones.
    private func onQueue(_ work: @escaping @Sendable () throws(StoreError) -> Void) async throws(StoreError) {
        let isStillBusy = isWriting.exchange(true, ordering: .sequentiallyConsistent)
        guard !isStillBusy else { throw .timedOut }

        let (results, continuation) = AsyncStream<Result<Void, StoreError>>.makeStream()
        queue.async { [self] in
            OpenFile.createFolder(folder)
            let result = Result(catching: work)
            isWriting.store(false, ordering: .sequentiallyConsistent)
            continuation.yield(result)
        }

        let result = await withTimeout(Self.writeTimeout) { await results.first { _ in true } }
        guard let result else { throw .timedOut }
        try result.get()
    }
}
