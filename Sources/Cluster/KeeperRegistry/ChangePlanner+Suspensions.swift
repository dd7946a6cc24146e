import KeeperConfiguration
import KeeperCore

/// Suspends and resumes clients.
///
/// Each suspension has an entry of its own, and a client is suspended while any of them has not been lifted. A resume
/// lifts exactly those that its node has seen, and for good. So neither clocks nor the order of arrival matter, and a
/// suspension outlasts a concurrent resume.
extension ChangePlanner {
    func suspendClient(_ id: String) throws(ChangeRejection) -> Change {
        try checkPrecondition()
        guard directory.client(id: id) != nil else { throw .notFound }

        // A node without Redis may have missed a resume, so it cannot rely on an earlier suspension.
        if !isOffline, let known = suspensions(of: id).last {
            return Change(summary: .suspendedClient(id), entries: [known], effect: .onlyRemovesAccess, isIdle: true)
        }
        try requireAdmin(otherThan: id)
        let version = RegistryEntry.Version(counter: unixMilliseconds, id: versionID)
        let entry = RegistryEntry(.init(header: nextHeader(for: .suspension(version.description, ofClient: id))))
        // As after a demotion, the keys that an admin goes on to issue on an isolated node are void.
        let entries = entriesEndingAdmin(id, at: Registry.revoked) + [entry]
        return Change(summary: .suspendedClient(id), entries: entries, effect: .onlyRemovesAccess)
    }

    func resumeClient(_ id: String) throws(ChangeRejection) -> Change {
        try checkPrecondition()
        guard directory.client(id: id) != nil else { throw .notFound }

        let entries = entriesResuming(id)
        return Change(summary: .resumedClient(id), entries: entries, isIdle: entries.isEmpty)
    }

    /// The entries that lift a client's suspensions.
    func entriesResuming(_ id: String) -> [RegistryEntry] {
        suspensions(of: id).map { RegistryEntry(.init(header: nextHeader(for: $0.header.name), end: now)) }
    }

    /// The client's suspensions that are in force, oldest first.
    private func suspensions(of id: String) -> [RegistryEntry] {
        let inForce = registry.entries.values.filter { entry in
            guard case .suspension(_, ofClient: id) = entry.header.name else { return false }
            guard case .suspension(let isLifted) = entry.content else { return false }
            return !isLifted
        }
        return inForce.sorted { $0.header.version < $1.header.version }
    }
}
