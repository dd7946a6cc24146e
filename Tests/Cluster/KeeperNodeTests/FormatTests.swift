import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import Testing

@testable import KeeperNode

/// The JSON in Redis, in the state file and between nodes, which other versions must be able to read.
///
/// If one of these fails, keep the old name with `CodingKeys`, or make the new property optional. Never edit a sample.
@Suite struct FormatTests {
    private static let second = "[0, 1000000000000000000]"

    private static let failure = """
        {"contact": "addressRejected", "isTokenDead": false,
         "reason": {"rejected": {"_0": {"address": {"text": "10.0.0.1"}, "app": "wx1", "detail": {"text": "no"},
           "errcode": 40164, "kind": "addressRejected", "node": "a", "requestID": {"text": "r"}}}},
         "retryAt": {"nanoseconds": 7}}
        """

    private static let credential = """
        {"account": "aa", "cause": "due", "earlier": ["ee"], "epoch": 3, "expiresAt": {"nanoseconds": 9},
         "fetchedAt": {"nanoseconds": 8}, "fingerprint": "ff", "lifetime": \(second),
         "token": {"secret": "t"}, "tokenType": {"ticket": {"_0": "wx_card"}}, "version": 5}
        """

    // MARK: What this version writes

    @Test func `a member keeps its format`() throws {
        let member = """
            {"address": "http://a", "appsDigest": 4, "callWindow": \(Self.second), "hasProvisional": true,
             "incarnation": 2, "inventoryDigest": "dd", "name": "a", "problems": ["c"], "reachesWeChat": false,
             "reloadedAt": {"nanoseconds": 8}, "startedAt": {"nanoseconds": 7}, "tickedAt": {"nanoseconds": 6},
             "version": "0.1.0"}
            """
        try expectRoundTrip(of: Member.self, member)
    }

    @Test func `a concern keeps its format`() throws {
        let problem = """
            {"credentialIDs": ["wx1"],
             "message": {"advice": {"chinese": "做", "english": "do"}, "code": "c", "errcode": 1, "severity": "warning",
               "summary": {"chinese": "错", "english": "wrong"}}}
            """
        try expectRoundTrip(of: ClusterProblem.self, problem)

        let withSubject = """
            {"credentialIDs": [],
             "message": {"code": "c", "severity": "warning", "summary": {"chinese": "错", "english": "wrong"}},
             "subject": "crm"}
            """
        try expectRoundTrip(of: ClusterProblem.self, withSubject)
    }

    @Test func `a record keeps its format`() throws {
        try expectRoundTrip(of: Record.self, record(failure: Self.failure))
    }

    @Test(arguments: [
        #"{"refresh": {"_0": {"credentialID": "wx1", "reason": {"report": {"_0": "ff"}}, "trace": "t"}}}"#,
        #"{"refresh": {"_0": {"credentialID": "wx1#jsapi", "held": "ff", "reason": {"renewal": {}}}}}"#,
        #"{"refresh": {"_0": {"credentialID": "wx1", "reason": {"forced": {}}}}}"#,
        #"{"refresh": {"_0": {"credentialID": "wx1", "reason": {"lookup": {}}}}}"#,
        #"{"stepDown": {"client": "ops"}}"#,
        #"{"inventory": {}}"#,
        #"{"inventoryDigest": {}}"#,
    ])
    func `a peer request keeps its format`(operation: String) throws {
        let request = #"{"nonce": 1, "operation": \#(operation), "recipient": 2, "time": {"nanoseconds": 3}}"#
        try expectRoundTrip(of: PeerRequest.self, request)
    }

    @Test(arguments: [
        #"{"response": {"_0": {"noLeader": {}}}}"#,
        #"{"response": {"_0": {"tooSoon": {"retryAfter": \#(second)}}}}"#,
        #"{"response": {"_0": {"rejected": {"_0": \#(failure), "retryAfter": \#(second)}}}}"#,
        """
        {"response": {"_0": {"token": {"_0":
          {"credential": \(credential), "isRefreshed": true, "isStillValid": false, "time": {"nanoseconds": 1}}}}}}
        """,
        #"{"inventory": {"_0": {"digest": "dd", "items": [{"app": {"_0": "wx1"}}, {"secret": "ss"}]}}}"#,
        #"{"inventoryDigest": {"_0": "dd"}}"#,
        #"{"stepDown": {"_0": {"handedOver": {"_1": 4, "gap": \#(second), "to": "b"}}}}"#,
        #"{"stepDown": {"_0": {"notLeader": {}}}}"#,
        #"{"stepDown": {"_0": {"noPeer": {}}}}"#,
        #"{"stepDown": {"_0": {"timedOut": {}}}}"#,
        #"{"wrongTime": {"now": {"nanoseconds": 1}}}"#,
        #"{"wrongRecipient": {}}"#,
    ])
    func `a peer response keeps its format`(reply: String) throws {
        try expectRoundTrip(of: PeerRequest.Reply.self, reply)
    }

    @Test(arguments: [
        #"{"tookLease": {"_1": "expired", "from": "b"}}"#,
        #"{"resigned": {"_0": "leaving"}}"#,
        #"{"fetched": {"_0": "wx1", "_1": "forced", "lifetime": \#(second)}}"#,
        #"{"fetchFailed": {"_0": "wx1", "_1": "died-early", "_2": \#(failure), "retryAfter": \#(second)}}"#,
        #"{"diedEarly": {"isSingleNode": false}}"#,
        #"{"forcedRefresh": {"client": "ops"}}"#,
        #"{"changed": {"_0": {"revokedClient": {"_0": "shop"}}, "by": "ops"}}"#,
        #"{"mayHaveChanged": {"_0": {"addedApp": {"_0": "wx1"}}, "by": "ops"}}"#,
    ])
    func `a history entry keeps its format`(event: String) throws {
        let entry = """
            {"app": "wx1", "atMs": 1, "client": "ops", "epoch": 3, "errcode": 40001, "event": \(event),
             "fingerprint": "ff", "node": "a", "tookMs": 2}
            """
        try expectRoundTrip(of: HistoryEntry.self, entry)
    }

    // MARK: What a later version may write

    @Test func `a record with an unknown failure reason still decodes its token`() throws {
        let failure = #"{"contact": "reached", "isTokenDead": false, "reason": {"unheardOf": {}}}"#
        let record = try decode(Record.self, record(failure: failure))
        #expect(record.credential?.token == Token("t"))
    }

    // MARK: Helpers

    private func record(failure: String) -> String {
        """
        {"call": {"id": 1, "window": \(Self.second)}, "credential": \(Self.credential), "isInDoubt": true,
         "lastFailure": \(failure), "version": 5}
        """
    }

    private func decode<Value: Decodable>(_ type: Value.Type, _ json: String) throws -> Value {
        try JSONDecoder().decode(type, from: Data(json.utf8))
    }

    /// The sample must have its keys sorted, and no space inside a string.
    private func expectRoundTrip(of type: (some Codable).Type, _ sample: String) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let written = try encoder.encode(decode(type, sample))
        #expect(String(decoding: written, as: UTF8.self) == sample.filter { !$0.isWhitespace })
    }
}
