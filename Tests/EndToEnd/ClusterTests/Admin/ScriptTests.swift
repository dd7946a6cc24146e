import Basics
import CurlClient
import FoundationEssentials
import TestSupport
import Testing
import WeChatSimulator

/// Manages apps and clients as a provisioning script does.
@Suite(.throttled) struct ScriptTests {
    private static let teams = ["shop", "crm", "hr", "ads", "care", "agency"]

    @Test func `a script that onboards six teams changes nothing when it runs again`() async throws {
        try await withCluster { cluster in
            for team in Self.teams {
                cluster.wechat.put(SimulatedApp(id: "wx\(team)", secret: "the-appsecret-of-\(team)"))
            }
            #expect(try await !onboard(at: cluster.admin(0)).contains("unchanged"))
            try await eventually(cluster.admin(1), shows: "changed client agency", at: "/history")
            let before = try await versionsAndChanges(at: cluster.admin(1))

            let lines = try await onboard(at: cluster.admin(1)).split(separator: "\n")

            #expect(lines.count { $0.hasSuffix("is unchanged.") } == 3 * Self.teams.count)
            // A node writes its history in order, so anything from the second run would come before this.
            try await cluster.admin(1).run("client", "suspend", "caller").checked()
            try await eventually(cluster.admin(1), shows: "suspended client caller", at: "/history")
            let after = try await versionsAndChanges(at: cluster.admin(1))
            #expect(after.versions == before.versions && after.versions.count == 2 * Self.teams.count)
            #expect(after.changes == before.changes + 1)
            for team in Self.teams {
                let program = cluster.nodes[2].http.using(key: "the-stored-key-of-\(team)")
                try await eventually(program, shows: "access_token", at: "/token")
            }
        }
    }

    @Test func `a client in its last week raises an alarm, and after its last day is told why it fails`() async throws {
        try await withCluster {
            $0.nodes = 2
        } do: { cluster in
            let admin = cluster.admin(0)
            let soon = String((Date.now + 3 * 86_400).rfc3339().prefix { $0 != "T" })
            let key = try await admin.run("client", "add", "guest", "--apps", stable, "--until", soon).checked().trimmed
            let guest = cluster.nodes[1].http.using(key: key)
            #expect(try await guest.get("/token").status == 200)
            try await cluster.waitUntilAllNodesShow("client guest is in use, and expires at the end of \(soon)")

            let ending = try await admin.run("client", "set", "guest", "--until", "2020-01-31")

            #expect(ending.errors.contains("its key does not work"))
            #expect(try await guest.get("/token").text.contains("client guest expired at the end of 2020-01-31"))
            try await admin.run("client", "set", "guest", "--unset", "until").checked()
            #expect(try await guest.get("/token").status == 200)
        }
    }

    @Test func `a script can show a client, and gets errors as JSON`() async throws {
        try await withCluster {
            $0.nodes = 1
        } do: { cluster in
            let admin = cluster.admin(0)
            #expect(try await admin.run("client", "show", "lab").checked().contains("suspended: false"))

            let missing = try await admin.run("client", "show", "nobody", "--json")
            #expect(missing.terminationStatus == .exited(1))
            #expect(missing.output.hasPrefix("{") && missing.output.contains(#""status":404"#))
            let invalid = try await admin.run("client", "add", "x", "--apps", "all", "--until", "soon", "--json")
            #expect(invalid.output.contains(#""key":"until""#))
            #expect(try await admin.run("client", "show", "--json").output.contains(#""error":"usage""#))
        }
    }

    @Test func `an invalid name is quoted as it was typed`() async throws {
        try await withCluster {
            $0.nodes = 1
        } do: { cluster in
            for id in [#"a"b"#, "商城团队", "a/rotate", "%41"] {
                let errors = try await cluster.admin(0).run("client", "add", id, "--apps", "all").errors
                #expect(errors.contains("\"\(id)\""))
            }
        }
    }

    private func onboard(at admin: LabClient) async throws -> String {
        let script = """
            for team in \(Self.teams.joined(separator: " ")); do
                hash=$(printf %s "the-stored-key-of-$team" | sha256sum | cut -c1-64)
                echo "the-appsecret-of-$team" | wxkeeper app add "wx$team" --name "$team"
                wxkeeper client add "$team" --apps "wx$team" --role token --key-sha256 "$hash"
                wxkeeper client set "$team" --limits reads=100/s --from 127.0.0.0/8 --until 2999-01-31
            done
            """
        return try await ProcessResult(running: "sh", ["-ec", script], environment: admin.variables).checked()
    }

    private func versionsAndChanges(at admin: LabClient) async throws -> (versions: [String], changes: Int) {
        let entries = try await admin.get("/admin/apps").text + admin.get("/admin/clients").text
        let history = try await admin.get("/history?limit=200").text
        let versions = entries.matches(of: /"version":"([\d-]+)"/).map { String($0.1) }
        return (versions, history.ranges(of: #""type":"change""#).count)
    }
}
