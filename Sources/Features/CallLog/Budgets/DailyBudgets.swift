import Alarms
package import FoundationEssentials
package import HTTPServer
import HTTPTypes
package import KeeperConfiguration
import KeeperCore
import Localization
import Synchronization

/// Enforces each client's `limits.daily-calls` across the cluster.
///
/// A call is judged by the tallies in memory, which `synchronize` exchanges with the store. Every client is counted, so
/// that a budget that is set at noon includes the morning, but only the tallies of those with a budget are stored.
///
/// The usage rows would not do. They include the calls that we reject, and lose what the store does not take.
package final class DailyBudgets: Sendable {
    private struct Day {
        let day: BeijingDay
        var tallies: [String: CallTally] = [:]
    }

    private static let warningPercent = 80
    private static let maxAlarms = 100
    /// WeChat's own errcode for a daily quota.
    ///
    /// SDKs retry only -1 and the errcodes about tokens.
    private static let errcode = 45_009
    /// How often a tally is written in one round, if other nodes keep writing it first.
    private static let maxAttempts = 3

    private let process = UInt64.random(in: 0 ... .max)
    private let today = Mutex(Day(day: BeijingDay(number: 0)))

    /// Counts a call that is about to be sent, or throws 429 without counting it if the client's budget is used up.
    package func spend(for client: Client, at now: Date = .now) throws(APIError) {
        let budget = client.limits.dailyCalls ?? .max
        let isAdmitted = withTally(of: client.id, on: BeijingDay(of: now)) { tally in
            guard tally.total < budget else { return false }
            tally.addCall(by: process)
            return true
        }
        guard !isAdmitted else { return }
        let message = Message.dailyCallsUsedUp(client: client.id, budget: budget)
        throw APIError(.tooManyRequests, message, client: client.id, errcode: Self.errcode)
    }

    /// How much of its budget a client has used today as far as this node knows, or nil if it has none.
    package func callsUsed(by client: Client, at now: Date = .now) -> Int? {
        guard client.limits.dailyCalls != nil else { return nil }
        return withTally(of: client.id, on: BeijingDay(of: now)) { $0.total }
    }

    /// Returns an alarm for each client that has used most of its budget.
    func alarms(about clients: [Client], at now: Date) -> [Alarm] {
        let alarms = clients.sorted { $0.id < $1.id }.compactMap { client -> Alarm? in
            guard let budget = client.limits.dailyCalls, let used = callsUsed(by: client, at: now) else { return nil }
            if used >= budget { return .dailyCallsUsedUp(client.id, budget: budget) }
            guard used * 100 >= budget * Self.warningPercent else { return nil }
            return .dailyCallsLow(client.id, budget: budget, percent: Self.warningPercent)
        }
        return Array(alarms.prefix(Self.maxAlarms))
    }

    /// Learns of the other nodes' calls, and stores those that the store lacks.
    func synchronize(_ clients: [String], with store: TallyStore, at now: Date) async throws(StoreError) {
        let day = BeijingDay(of: now)
        withDay(day) { _ in }

        var unsettled = clients
        for _ in 1...Self.maxAttempts where !unsettled.isEmpty {
            let updates = try await store.read(unsettled, on: day).compactMap { record in
                merge(record, on: day).map { (record: record, tally: $0) }
            }
            unsettled = try await store.write(updates, on: day)
        }
    }

    /// Adopts a stored tally, and returns what should replace it, or nil if it is complete or its day has ended.
    private func merge(_ record: TallyStore.Record, on day: BeijingDay) -> CallTally? {
        today.withLock { today in
            guard today.day == day else { return nil }
            var tally = today.tallies[record.client, default: CallTally()]
            tally.merge(record.tally)
            tally.merge(record.secondaryTally)
            today.tallies[record.client] = tally
            return tally == record.tally ? nil : tally
        }
    }

    private func withTally<Result: Sendable>(
        of client: String,
        on day: BeijingDay,
        _ body: (inout CallTally) -> Result
    ) -> Result {
        withDay(day) { body(&$0.tallies[client, default: CallTally()]) }
    }

    /// Starts afresh if the day has changed in either direction, so that a corrected clock takes effect too.
    private func withDay<Result: Sendable>(_ day: BeijingDay, _ body: (inout Day) -> Result) -> Result {
        today.withLock { today in
            if today.day != day {
                today = Day(day: day)
            }
            return body(&today)
        }
    }
}
