import Basics
import Testing

@testable import KeeperCore
@testable import KeeperNode

@Suite struct RotationTests {
    private static let old = Fingerprint("old")
    private static let new = Fingerprint("new")

    private let original = SecretUse(primary: old, secondary: nil)
    private let added = SecretUse(primary: old, secondary: new)
    private let swapped = SecretUse(primary: new, secondary: old)
    private let removed = SecretUse(primary: new, secondary: nil)

    @Test func `a restart neither forgets nor extends the wait for passes`() {
        var last = ledger(after: [original, added])
        last.recordPasses([Self.old: 50])

        #expect(SecretLedger(swapped, after: last, passExpiry: 100).use.passExpiries == [Self.old: 50])
    }

    @Test func `after a crash or on a new disk, a pass may just have been issued`() {
        var crashed = ledger(after: [original, added])
        crashed.coversAllPasses = false

        for last in [crashed, nil] {
            #expect(SecretLedger(swapped, after: last, passExpiry: 100).use.passExpiries == [Self.old: 100])
        }
    }

    @Test func `a secret can be removed only if no data was left under it`() {
        #expect(ledger(after: [original, added]).losesData(with: removed))
        #expect(ledger(after: [original, added, swapped, swapped]).losesData(with: removed))
        #expect(!ledger(after: [original, added]).losesData(with: original))
    }

    @Test func `the status names everything that needs the secondary secret`() {
        var finished = swapped
        finished.hasReencrypted = true
        finished.passExpiries = [Self.old: 100, Self.new: 200]
        let other = [NodeName("1")]

        #expect(status(of: [finished])?.needs == [])
        #expect(status(of: [finished], at: 99)?.needs == [.passes(.seconds(1))])
        #expect(status(of: [finished], isUpToDate: false)?.needs == [.unknown])
        #expect(status(of: [finished], absent: other)?.needs == [.absentMembers(other)])
        #expect(status(of: [finished, added])?.needs == [.writers(other)])
        #expect(status(of: [removed, swapped])?.needs == [.data(other)])
        #expect(status(of: [added, original])?.lacking == other)
        #expect(status(of: [removed]) == nil)
    }

    @Test(arguments: [10_000_000_000_000_000, Int.max])
    func `the time left for a pass can be shown, however late it expires`(expiry: Int) {
        var finished = swapped
        finished.hasReencrypted = true
        finished.passExpiries = [Self.old: expiry]

        guard case .passes(let timeLeft)? = status(of: [finished])?.needs.first else {
            Issue.record("the passes do not need the secret")
            return
        }
        #expect(timeLeft.wholeSeconds > 0)
    }

    @Test(arguments: [(119, false), (120, true)])
    func `a node may lead once the nodes with another secret have stayed away`(seconds: Int, mayLead: Bool) {
        var reply = StoreReply(server: 1, time: .origin)
        reply.leaseBeat = LeaseBeat(epoch: 1, beat: 1)
        var admission = Admission.excluded

        admission.observe(reply, at: .seconds(1000))
        admission.observe(reply, at: Instant(.seconds(1000 + seconds)))
        #expect(admission.mayLead == mayLead)
    }

    /// The ledger of a node that has started and shut down with each of these configurations.
    private func ledger(after runs: [SecretUse]) -> SecretLedger {
        var ledger = SecretLedger(runs[0], after: nil, passExpiry: 0)
        for secrets in runs.dropFirst() {
            ledger.coversAllPasses = true
            ledger = SecretLedger(secrets, after: ledger, passExpiry: 0)
        }
        ledger.coversAllPasses = true
        return ledger
    }

    private func status(
        of nodes: [SecretUse],
        absent: [NodeName] = [],
        isUpToDate: Bool = true,
        at now: Int = 100
    ) -> SecondarySecretStatus? {
        let members = nodes.enumerated().map { index, secrets in
            var member = NodeStatus(name: NodeName("\(index)"), incarnation: 1, address: "")
            member.secrets = secrets
            return member
        }
        return SecondarySecretStatus(running: members, absent: absent, isUpToDate: isUpToDate, unixSeconds: now)
    }
}
