import Basics
import KeeperConfiguration
import KeeperCore
import Testing

@testable import KeeperRegistry

@Suite struct AuditTests {
    private var node: TestRegistry

    init() throws {
        node = try TestRegistry()
    }

    // MARK: Settings

    @Test mutating func `an edit has the old and the new value of what it changed`() throws {
        try node.make(.putClient("shop", #"{"apps":["wxfile"],"from":["10.0.0.0/8"]}"#))

        let changes = try settings(
            changedBy: .putClient("shop", #"{"can":["call"],"from":null,"limits":{"calls":"5/s"}}"#)
        )

        #expect(
            changes == [
                SettingChange(name: "can", old: "read, refresh", new: "call"),
                SettingChange(name: "from", old: "10.0.0.0/8"),
                SettingChange(name: "limits.calls", new: "5/s"),
            ]
        )
    }

    @Test mutating func `a secret is only said to have changed`() throws {
        try node.make(.subscribe("wx1", #"{"id":"bot","url":"http://10.0.0.1/in?key=first"}"#))
        try node.make(.putClient("shop"))
        let subscribers = #"[{"id":"bot","url":"http://10.0.0.1/in?key=second"}]"#
        let patch =
            #"{"secret":"\#(String(appSecret.reversed()))","callback":{"token":"xyz","subscribers":\#(subscribers)}}"#

        let changes = try settings(changedBy: .putApp("wx1", patch)) + settings(changedBy: .rotate("shop"))

        #expect(changes.map(\.name) == ["callback.subscribers.bot.url", "callback.token", "secret", "key"])
        #expect(changes.allSatisfy { $0.secret == true && $0.old == nil && $0.new == nil })
    }

    @Test mutating func `a change to a long list shows the item that differs`() throws {
        let paths = (1...90).map { #""/cgi-bin/path\#($0)""# }.joined(separator: ",")
        try node.make(.putClient("shop", #"{"apps":"all","can":["call"],"calls":[\#(paths)]}"#))

        let changes = try settings(changedBy: .putClient("shop", #"{"calls":[\#(paths),"/xpay/"]}"#))

        #expect(changes == [SettingChange(name: "calls", old: "…", new: "…, /xpay/")])
    }

    @Test mutating func `removing an app records what that does to its clients`() throws {
        try node.make(.putApp("wx1"))
        try node.make(.putClient("shop", #"{"apps":["wx1","wxfile"]}"#))
        let before = node.registry
        let request = ChangeRequest.removeApp("wx1")

        let record = try #require(request.records(of: node.make(request), from: before, to: node.registry).last)

        #expect(record.changedClient == "shop")
        #expect(record.settings == [SettingChange(name: "apps", old: "wx1, wxfile", new: "wxfile")])
    }

    // MARK: The limit

    @Test mutating func `nodes keep the same newest records, in whatever order they get them`() throws {
        let entries = node.registry.entries(recording: (1...2100).map(login), versionID: 1)
        var other = node

        node.merge(entries)
        other.merge(entries.shuffled(using: &other.random) + entries)

        #expect(other.registry.digest == node.registry.digest)
        #expect(other.registry.auditRecords.map(\.atMs).sorted() == Array(101...2100))
    }

    @Test mutating func `logins do not push out changes`() throws {
        record([ChangeRequest.revoke("shop").record(of: .revokedClient("shop"))])

        record((1...Registry.maxAuditedChanges + 1).map(login))

        #expect(node.registry.auditRecords.count { $0.kind == .change } == 1)
    }

    @Test mutating func `edits of the file do not push out changes`() throws {
        let change = ChangeRequest.revoke("shop").record(of: .revokedClient("shop"))
        record([change])

        var edit = change
        edit.client = HistoryEntry.fileAuthor
        record(Array(repeating: edit, count: Registry.maxAuditedChanges))

        #expect(node.registry.auditRecords.contains(change))
    }

    @Test mutating func `a handover whose record has been deleted still hides the earlier holder`() throws {
        let changes = (0...Registry.maxAuditedChanges).map { number in
            var change = ChangeRequest.revoke("shop").record(of: .revokedClient(number == 0 ? "first" : "other"))
            change.atMs = 1000 + Int64(number)
            return change
        }
        record(changes)

        var restarted = try TestRegistry()
        restarted.merge(node.registry.allEntries)

        #expect(!restarted.registry.auditRecords.contains(changes[0]))
        #expect(restarted.registry.tenures.start(of: .client("first")) == 1001)
    }

    @Test mutating func `a full trail takes a record from a node whose clock is behind`() throws {
        record((1001...3000).map(login))

        record([login(at: 5)])

        #expect(node.registry.auditRecords.count { $0.atMs == 5 } == 1)
    }

    @Test mutating func `every node imports an old change as the same entry`() throws {
        let old = ChangeRequest.revoke("shop").record(of: .revokedClient("shop"))

        node.merge([RegistryEntry(importing: old), RegistryEntry(importing: old)])

        #expect(node.registry.auditRecords == [old])
    }

    @Test func `a client's repeated logins are recorded five times a minute`() {
        var filter = RepeatFilter()

        let admitted = stride(from: 0, to: 120_000, by: 50).map(login).filter { filter.admits($0) }

        #expect(admitted.count == 10)
    }

    // MARK: The cost of a change

    @Test mutating func `the entries that a change scans do not include the audit trail`() {
        record((1...10).map(login))

        #expect(node.registry.entries.isEmpty)
    }

    @Test mutating func `adding to a full trail copies only its first and last page`() throws {
        record((1...2000).map(login))
        let snapshot = node.registry

        record([login(at: 2001)])

        let shared = try Set(pages(of: snapshot).map(address))
        let copied = try pages(of: node.registry).filter { !shared.contains(address(of: $0)) }
        #expect(copied.joined().count <= 2 * AuditPages.pageCapacity)
        withExtendedLifetime(snapshot) {}
    }

    // MARK: Helpers

    private func pages(of registry: Registry) throws -> [[AuditPages.Item]] {
        try #require(registry.trail.sections[.logins]).pages
    }

    private func address(of page: [AuditPages.Item]) -> Int {
        // SAFETY: The address is only compared.
        unsafe page.withUnsafeBufferPointer { Int(bitPattern: $0.baseAddress) }
    }

    private mutating func settings(changedBy request: ChangeRequest) throws -> [SettingChange] {
        let before = node.registry
        let change = try node.make(request)
        return request.records(of: change, from: before, to: node.registry)[0].settings ?? []
    }

    private mutating func record(_ records: [HistoryEntry]) {
        node.merge(node.registry.entries(recording: records, versionID: 1))
    }

    private func login(at time: Int) -> HistoryEntry {
        var entry = HistoryEntry(.loggedIn(client: "ops"))
        entry.atMs = Int64(time)
        return entry
    }

}
