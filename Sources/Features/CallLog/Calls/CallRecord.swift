import Basics
package import FoundationEssentials

/// One entry in the call log: a request to WeChat through the gateway, and its result.
package struct CallRecord: Hashable, Sendable {
    /// When the response started.
    package var at: Date
    package var node = ""
    /// The client's id, or empty for a keyless call.
    package var client: String
    /// The app's id, or empty if the call has no app or was rejected before its app was known.
    package var app: String
    /// The path, with any segments that might be secret masked.
    package var path: String
    /// The HTTP status that the caller received, followed by the errcode.
    package var status = 200
    package var errcode = 0
    /// WeChat's `rid` or WeCom's `hint`, which is sent only with an error.
    package var rid: String?
    /// The time from the request head to the start of the response.
    package var milliseconds = 0
    /// The code of our own error, if we rejected the call, could not send it or got no response.
    package var error: String?
    /// How many calls this entry represents, which is more than one only in a summary.
    var count = 1

    package init(at: Date, client: String, app: String, path: String) {
        // The store has whole milliseconds, and a record must equal its stored copy.
        self.at = Date(unixMilliseconds: at.unixMilliseconds)
        self.client = client
        self.app = app
        self.path = path
    }

    package var hasFailed: Bool { errcode != 0 || status >= 400 }

    var startedAt: Date { Date(unixMilliseconds: at.unixMilliseconds - milliseconds) }

    /// Why the call failed, if it did.
    var cause: FailedCalls.Cause {
        if let error { return .own(code: error) }
        return errcode == 0 ? .status(status) : .errcode(errcode)
    }
}

// MARK: The stored form

extension CallRecord {
    private static let fieldCount = 11

    var fields: [String] {
        [
            String(at.unixMilliseconds), node, client, app, path, String(status), String(errcode), rid ?? "",
            String(milliseconds), error ?? "", String(count),
        ]
    }

    /// Parses the stored fields, or returns nil if one is missing or malformed.
    init?(fields: [String]) {
        guard fields.count >= Self.fieldCount, let time = Int(fields[0]) else { return nil }
        guard let status = Int(fields[5]), let errcode = Int(fields[6]) else { return nil }
        guard let milliseconds = Int(fields[8]), let count = Int(fields[10]) else { return nil }
        self.init(at: Date(unixMilliseconds: time), client: fields[2], app: fields[3], path: fields[4])
        self.node = fields[1]
        self.status = status
        self.errcode = errcode
        self.rid = fields[7].isEmpty ? nil : fields[7]
        self.milliseconds = milliseconds
        self.error = fields[9].isEmpty ? nil : fields[9]
        self.count = count
    }
}

// MARK: Summaries

extension CallRecord {
    private struct Likeness: Hashable {
        let key: UsageKey
        let cause: FailedCalls.Cause
    }

    /// Groups calls by client, app, path and outcome, and returns the last call of each group with the group's `count`.
    ///
    /// Calls without an app are skipped.
    static func summaries(of calls: some Sequence<CallRecord>) -> [CallRecord] {
        var summaries: [Likeness: CallRecord] = [:]
        for var call in calls where !call.app.isEmpty {
            let likeness = Likeness(
                key: UsageKey(client: call.client, app: call.app, path: call.path),
                cause: call.cause
            )
            call.count += summaries[likeness]?.count ?? 0
            call.rid = nil
            summaries[likeness] = call
        }
        return summaries.values.sorted { $0.at < $1.at }
    }
}
