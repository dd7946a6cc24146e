import Basics
import KeeperConfiguration
import KeeperCore

/// Decides whether a request is allowed, and which entries implement it.
///
/// It does no I/O and never reads the clock.
struct ChangePlanner {
    /// A change that is ready to be written.
    struct Draft {
        var change: Change
        /// The change's entries and those of its audit records, in the log's order, or none if there is nothing to do.
        var entries: [RegistryEntry] = []
        /// The registry with those entries.
        var result: Registry
    }

    /// The number of keys is limited because every pass is checked against all of its client's keys.
    static let maxKeysPerClient = 16

    var request: ChangeRequest
    let registry: Registry
    /// What `registry.makeDirectory()` returns.
    let directory: Directory
    let unixMilliseconds: Int
    /// A random number for `RegistryEntry.Version.id`.
    let versionID: UInt32
    /// The key to issue if the change needs one.
    let newKey: Secret
    /// Whether the node lacks Redis, and may therefore have missed other changes.
    ///
    /// It must not undo those. So a definition that it writes gets the lowest possible version, and loses to any
    /// concurrent one. What the change revokes or issues survives that, because it has entries of its own.
    var isOffline = false

    func plan() throws(ChangeRejection) -> Change {
        try checkAuthor()
        let change =
            if let repeated = repeatedAddition() {
                repeated
            } else {
                try planAction()
            }
        // Otherwise a stolen session, which expires, could be exchanged for an admin key, which does not.
        // It could also lock the other admins out.
        if request.isFromSession, affectsAdmin(change) { throw .keyRequired }
        return change
    }

    /// Adds the audit records to a change from `plan`, and works out what to write.
    func draft(of change: Change) -> Draft {
        var draft = Draft(change: change, result: registry)
        guard !change.isIdle, !change.entries.isEmpty else { return draft }

        for entry in change.entries {
            draft.result.merge(entry)
        }
        draft.change.records = request.records(of: change, from: registry, to: draft.result)
        let auditEntries = registry.entries(recording: draft.change.records, versionID: versionID)
        for entry in auditEntries {
            draft.result.merge(entry)
        }
        // The last entries go to the log in one batch, so the change never gets there without its summary.
        draft.entries = Array(change.entries.dropLast() + auditEntries.reversed() + change.entries.suffix(1))
        return draft
    }

    private func planAction() throws(ChangeRejection) -> Change {
        switch request.action {
        case .putClient(let id, let patch): try putClient(id, patch)
        case .rotateKey(let id, let grace, let digest): try rotateKey(of: id, grace: grace, keyDigest: digest)
        case .revokeClient(let id): try revokeClient(id)
        case .suspendClient(let id): try suspendClient(id)
        case .resumeClient(let id): try resumeClient(id)
        case .putApp(let id, let patch): try putApp(id, patch)
        case .removeApp(let id): try removeApp(id)
        case .setCallbackGrace(let id, let grace): try setCallbackGrace(of: id, to: grace)
        }
    }

    /// Returns an idle change if the request adds something that already exists just as it describes.
    ///
    /// A client qualifies only if the request has its key's hash, because a generated key cannot be returned again.
    private func repeatedAddition() -> Change? {
        guard request.precondition == .isNew, registry.source(of: request.item) == .api else { return nil }
        if case .putClient(_, let body) = request.action, body[at: ["key", "sha256"]] == nil { return nil }

        var edit = self
        edit.request.precondition = nil
        guard let change = try? edit.planAction(), change.isIdle else { return nil }
        return change
    }

    /// Checks again that the author is an admin with a valid key.
    ///
    /// Otherwise an attacker with a stolen key could start a request, wait for the revocation, and only then
    /// send the body.
    private func checkAuthor() throws(ChangeRejection) {
        guard let author = directory.client(id: request.author), author.can(.admin), author.isActive(at: now),
            author.keys.contains(where: { $0.digest == request.authorKey && $0.works(at: now) })
        else { throw .authorRevoked }
    }

    /// Whether the change is to a client that is an admin before or after it.
    private func affectsAdmin(_ change: Change) -> Bool {
        if case .client(let id) = request.item, directory.client(id: id)?.can(.admin) == true { return true }
        guard case .client(let client) = change.entries.last?.content else { return false }
        return client.can(.admin)
    }

    // MARK: Clients

    private func putClient(_ id: String, _ body: JSONValue) throws(ChangeRejection) -> Change {
        let patch = ClientPatch(body, for: directory.client(id: id))
        if request.precondition == .isNew, let difference = difference(of: patch, fromClient: id) {
            throw .clientDiffers(difference)
        }
        let previous = try entryToEdit()
        var settings = (previous?.settings ?? .null).patched(asClient: id, with: patch.settings)
        // Taking away a client's last app, or its other permissions, must not let it see all apps.
        if settings.client(id: id)?.isMonitor == true, directory.client(id: id)?.isConfined == true {
            settings[at: ["apps"]] = .text("none")
        }
        do {
            try settings.check(asClient: id, after: patch.settings, in: directory)
        } catch {
            throw .invalid(error.problems + patch.problems)
        }
        guard patch.problems.isEmpty else { throw .invalid(patch.problems) }

        guard let previous else { return try addClient(id, settings, keyDigest: patch.keyDigest) }
        if let digest = patch.keyDigest, !isCurrentKey(digest, of: id) { throw .keyDiffers }

        let edited = settings.client(id: id)
        if edited == previous.settings?.client(id: id) { return idle(.editedClient(id, keys: [])) }
        if !isStillAdmin(edited) {
            try requireAdmin(otherThan: id)
        }
        let demotions = edited?.can(.admin) == true ? [] : entriesEndingAdmin(id, at: Registry.revoked)
        return Change(
            summary: .editedClient(id, keys: editedKeys(from: previous, to: settings)),
            entries: demotions + [definition(settings, keys: previous.keys)],
            effect: Change.Effect(ofEditing: directory.client(id: id), into: edited)
        )
    }

    /// Returns nil if there is no such run-time client, if the patch is invalid, or if it would change nothing.
    private func difference(of patch: ClientPatch, fromClient id: String) -> ClientDifference? {
        guard registry.source(of: request.item) == .api,
            let settings = registry.entry(defining: request.item)?.stored.settings,
            let existing = settings.client(id: id),
            let requested = settings.patched(asClient: id, with: patch.settings).client(id: id)
        else { return nil }

        let hasOtherKey = patch.keyDigest.map { !isCurrentKey($0, of: id) } ?? false
        return ClientDifference(existing: existing, requested: requested, hasOtherKey: hasOtherKey)
    }

    private func addClient(_ id: String, _ settings: JSONValue, keyDigest: [UInt8]?) throws(ChangeRejection) -> Change {
        guard directory.configuration.clients.count < Client.maxCount else { throw .full(Client.maxCount) }

        var key = try keyToIssue(withDigest: keyDigest)
        key.clientOrigin = newOrigin(ofClient: id)
        // A former client of this name may have been revoked while it was suspended.
        let entries = entriesResuming(id) + [definition(settings, keys: [key])]
        return Change(summary: .addedClient(id), entries: entries, key: keyDigest == nil ? newKey : nil)
    }

    /// The caller's own key, or the generated one if `digest` is nil.
    private func keyToIssue(withDigest digest: [UInt8]?) throws(ChangeRejection) -> RegistryEntry.IssuedKey {
        guard let digest else { return issuedKey }
        guard !registry.hasEverHad(key: digest) else { throw .keyTaken }
        return RegistryEntry.IssuedKey(digest: digest, at: now, by: request.author)
    }

    private func isCurrentKey(_ digest: [UInt8], of id: String) -> Bool {
        directory.client(id: id)?.keys.contains { $0.digest == digest && $0.expiry == nil } == true
    }

    private func rotateKey(of id: String, grace: Duration, keyDigest: [UInt8]?) throws(ChangeRejection) -> Change {
        guard let previous = try entryToEdit(), let settings = previous.settings else { throw .notFound }

        let summary = DirectoryChange.rotatedKey(ofClient: id, grace: grace)
        let validKeys = (previous.keys ?? []).filter { registry.isValid(key: $0.digest, at: now) }
        // Round up to a whole second, so that the grace period is never shortened.
        let end = grace == .zero ? Registry.revoked : (unixMilliseconds + Int(grace.milliseconds) + 999) / 1000

        // A repeated request has nothing to do, unless it asks for the old keys to end sooner than they will.
        if let keyDigest, isCurrentKey(keyDigest, of: id) {
            let oldKeys = validKeys.filter { $0.digest != keyDigest.hex }
            let oldKeysEndInTime = oldKeys.allSatisfy { !registry.isValid(key: $0.digest, at: max(end, now)) }
            if oldKeysEndInTime { return idle(summary) }
        }

        let isBelowLimit = validKeys.count < Self.maxKeysPerClient
        guard isBelowLimit || grace == .zero else { throw .tooManyKeys(validKeys.count) }

        var key = try keyToIssue(withDigest: keyDigest)
        key.clientOrigin = Registry.origin(of: previous.keys ?? [])
        var entries = validKeys.map { expiryEntry(ofKey: $0.digest, owner: id, at: end) }
        if isOffline, let newest = previous.keys?.first {
            entries.append(replacementEntry(ofKey: newest.digest, by: key))
        } else {
            entries += entriesEndingAdmin(id, at: end)
        }
        return Change(
            summary: summary,
            entries: entries + [definition(settings, keys: [key] + validKeys)],
            effect: effectOfRotation(grace: grace, isKeyGenerated: keyDigest == nil),
            key: keyDigest == nil ? newKey : nil
        )
    }

    /// Only a rotation that `onlyRemovesAccess` works without Redis.
    private func effectOfRotation(grace: Duration, isKeyGenerated: Bool) -> Change.Effect {
        guard grace == .zero else { return .keepsAccess }
        // Without Redis, the node cannot know whether another one has given the caller's key to a client.
        guard isKeyGenerated else { return .removesAccess }

        // An admin that was demoted and promoted again needs Redis, because its replacements would be void.
        let mayReplace = registry.isValid(key: registry.adminPermission(ofKey: request.authorKey.hex), at: now)
        return isOffline && !mayReplace ? .keepsAccess : .onlyRemovesAccess
    }

    /// Revokes a client's keys and removes its entry.
    ///
    /// Each key gets its own entry, so it stays revoked under any name, and in any file. The client gets one too, which
    /// holds even if a concurrent edit or rotation overrides its removal.
    private func revokeClient(_ id: String) throws(ChangeRejection) -> Change {
        let previous = registry.entry(defining: .client(id))?.stored
        let fromFile = registry.file.client(id: id)
        try checkPrecondition()
        guard previous != nil || fromFile != nil else { throw .notFound }
        try requireAdmin(otherThan: id)

        let digests = (previous?.keys ?? []).map(\.digest) + (fromFile?.keys ?? []).map(\.digest.hex)
        var entries = entriesEndingAdmin(id, at: Registry.revoked)
        entries += digests.map { expiryEntry(ofKey: $0, owner: id, at: Registry.revoked) }
        if let previous {
            entries += [endEntry(ofClient: id, keys: previous.keys ?? []), removal]
        }
        return Change(summary: .revokedClient(id), entries: entries, effect: .onlyRemovesAccess)
    }

    /// Whether the edited client is an admin whose `from` and `until` do not lock the caller out.
    private func isStillAdmin(_ edited: Client?) -> Bool {
        guard let edited, !edited.expires(before: directory.client(id: edited.id)) else { return false }
        return edited.can(.admin) && edited.mayConnect(from: request.authorAddress)
    }

    /// Throws if this client is currently an admin, and there is no other admin with a valid key.
    ///
    /// One that is suspended or has an `until` date does not count.
    func requireAdmin(otherThan id: String) throws(ChangeRejection) {
        guard !request.isForced, directory.client(id: id)?.can(.admin) == true else { return }

        let hasAnother = directory.configuration.clients.contains { other in
            let isPermanent = !other.isSuspended && other.expiry == nil
            return other.id != id && other.can(.admin) && isPermanent && other.keys.contains { $0.works(at: now) }
        }
        guard hasAnother else { throw .lastAdmin }
    }

    // MARK: Apps

    private func putApp(_ id: AppID, _ patch: JSONValue) throws(ChangeRejection) -> Change {
        let previous = try entryToEdit()
        let settings = (previous?.settings ?? .null).patched(asApp: id, with: patch)
        do {
            try settings.check(asApp: id, after: patch, in: directory)
        } catch {
            throw .invalid(error.problems)
        }

        let app = settings.app(id: id)
        if let old = previous?.settings, app == old.app(id: id), settings.ownSubscriberKeys == old.ownSubscriberKeys {
            return idle(.editedApp(id, keys: []))
        }

        try requireUnusedName(for: app)

        let subscribers = SubscriberChanges(from: directory.app(id: id.rawValue), to: app)
        var stored = RegistryEntry.Stored(header: nextDefinitionHeader, settings: settings)
        stored.origins = subscribers.origins(ifChanged: newOrigin(of:))
        var entries = subscribers.ended.map(endEntry(of:)) + [RegistryEntry(stored)]
        let oldKeys = directory.app(id: id.rawValue).flatMap(CallbackKeyPair.init(of:))
        if let oldKeys, oldKeys.isOtherPair(for: app.flatMap(CallbackKeyPair.init(of:))) {
            entries.insert(entry(keeping: oldKeys, for: PreviousCallbackKeys.defaultGrace), at: 0)
        }

        guard let previous else {
            guard directory.configuration.apps.count < App.maxCount else { throw .full(App.maxCount) }
            let unlisted = reusesName(app) ? entriesUnlisting(id) : []
            return Change(summary: .addedApp(id), entries: unlisted + entries, details: subscribers.history)
        }
        return Change(
            summary: .editedApp(id, keys: editedKeys(from: previous, to: settings)),
            entries: entries,
            effect: Change.Effect(ofEditing: previous.settings?.app(id: id), into: app),
            details: subscribers.history
        )
    }

    /// Sets how much longer an app's previous callback keys work, or revokes them if `grace` is zero.
    ///
    /// The app may be in the file.
    private func setCallbackGrace(of id: AppID, to grace: Duration) throws(ChangeRejection) -> Change {
        try checkPrecondition()
        guard let app = directory.app(id: id.rawValue) else { throw .notFound }

        let summary = DirectoryChange.setCallbackGrace(of: id, grace: grace)
        let previous = directory.previousCallbackKeys(of: app)
        guard grace == .zero else {
            let entries = previous.filter { now < $0.end }.map { entry(keeping: $0.pair, for: grace) }
            return Change(summary: summary, entries: entries, effect: .removesAccess)
        }
        // This node may not have the new file yet.
        let pairs = registry.file.contains(.app(id)) ? registry.replacedCallbackKeys(of: id) : previous.map(\.pair)
        // The other nodes confirm the last entry, so it must be a new one if there is any.
        let isNew = { (pair: CallbackKeyPair) in registry.expiry(ofKey: pair.digest) != Registry.revoked }
        let ordered = pairs.filter { !isNew($0) } + pairs.filter(isNew)
        let revocations = ordered.map { expiryEntry(ofKey: $0.digest, owner: nil, at: Registry.revoked) }
        return Change(summary: summary, entries: revocations, effect: .onlyRemovesAccess)
    }

    /// Throws if a WeCom app would inherit clients, events or chats, unless the admin says that it is the same app.
    private func requireUnusedName(for app: App?) throws(ChangeRejection) {
        guard let app, !request.isSameApp else { return }

        let unlistsRunTimeClients = !directory.contains(request.item) && reusesName(app)
        let clients = (unlistsRunTimeClients ? registry.file : directory).configuration.clients
        // A chat may list a name before its first app is added.
        let teams = registry.hasHadApp(named: app.id) ? directory.configuration.alarms?.teams ?? [] : []
        if let name = ReusedName(by: app, in: directory, clients: clients, backlogs: request.backlogs, teams: teams) {
            throw .nameInUse(name)
        }
    }

    /// Whether a new app has the name of a removed one, and may belong to another corporation.
    ///
    /// A client can still list that name if it was edited at the time of the removal, or if an older version made it.
    private func reusesName(_ app: App?) -> Bool {
        guard app?.kind == .wecom, let removal = registry.entries[.item(request.item)] else { return false }
        return removal.stored.staysInFile != true
    }

    /// Removes an app's entry, and takes the app out of the run-time clients' lists.
    ///
    /// If the file defines the app too, only the duplicate entry is removed.
    private func removeApp(_ id: AppID) throws(ChangeRejection) -> Change {
        try checkPrecondition()
        guard registry.entry(defining: .app(id)) != nil else {
            throw registry.file.contains(.app(id)) ? .definedInFile : .notFound
        }
        if registry.file.contains(.app(id)) {
            let header = nextHeader(for: .item(request.item))
            return Change(summary: .removedApp(id), entries: [RegistryEntry(.init(header: header, staysInFile: true))])
        }
        return Change(summary: .removedApp(id), entries: entriesUnlisting(id) + [removal], effect: .removesAccess)
    }

    // MARK: Existing entries

    /// The item's entry, or nil if the item is new.
    ///
    /// Throws if the item is defined in the file or the precondition fails.
    private func entryToEdit() throws(ChangeRejection) -> RegistryEntry.Stored? {
        guard !registry.file.contains(request.item) else { throw .definedInFile }
        try checkPrecondition()
        return registry.entry(defining: request.item)?.stored
    }

    func checkPrecondition() throws(ChangeRejection) {
        let exists = registry.source(of: request.item) != nil
        let version = registry.header(of: request.item)?.version.description

        let isSatisfied =
            switch request.precondition {
            case nil: true
            case .exists: exists
            case .isNew: !exists
            case .hasVersion(let versions): versions.contains { $0 == version }
            }
        guard isSatisfied else { throw .preconditionFailed }
    }

    /// Names the settings that differ.
    ///
    /// `subscribers` is listed on its own, so that `callback` means that the keys have changed.
    private func editedKeys(from previous: RegistryEntry.Stored, to settings: JSONValue) -> [String] {
        func members(of settings: JSONValue?) -> [String: JSONValue] {
            var members = settings?.members ?? [:]
            var callback = members["callback"]?.members
            members["subscribers"] = callback?.removeValue(forKey: "subscribers")
            members["callback"] = callback.map(JSONValue.mapping)
            return members
        }
        let old = members(of: previous.settings)
        let new = members(of: settings)
        return Set(old.keys).union(new.keys).filter { old[$0] != new[$0] }.sorted()
    }
}

extension JSONValue {
    /// For each of an app's subscribers, which keys it has of its own.
    ///
    /// An `App` does not show this while they equal the app's, but it decides what a change of the app's keys affects.
    fileprivate var ownSubscriberKeys: [[String]] {
        let subscribers = self[at: ["callback", "subscribers"]]?.items ?? []
        return subscribers.map { subscriber in
            ["token", "aes-key"].filter { subscriber.members[$0, default: .null] != .null }
        }
    }
}
