import ClusterObservation
import Foundation
import KeeperTestKit
import LocalCluster
import Logging
import Subprocess
import Testing
import WeChatSimulator

/// The real program without Redis.
@Suite struct SingleNodeTests {
    private static let key = "wxk_a-client-of-mine"

    private func variables(state: String, port: Int, weChat: String = "http://127.0.0.1:1") -> [String: String] {
        [
            "WXKEEPER_APPID": "wx1", "WXKEEPER_APPSECRET": Sample.secret, "WXKEEPER_API": "classic",
            "WXKEEPER_CLIENT_KEY": Self.key, "WXKEEPER_STATE": state, "WXKEEPER_LISTEN": "127.0.0.1:\(port)",
            "WXKEEPER_WECHAT_BASE_URL": weChat,
        ]
    }

    @Test func token_SurvivesAKill_InPrivateFiles() async throws {
        let simulated = WeChatSimulatorServer.Configuration(
            port: 0, apps: [try SimulatedApp(appID: "wx1", secret: Sample.secret)],
            timing: try .init(lifetime: .seconds(7200), overlap: .seconds(300)))
        let silent = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        try await WeChatSimulatorServer.withSimulator(simulated, logger: silent) { weChat in
            try await Folder.with { folder in
                let (state, port) = ("\(folder.path)/new/state", try await FreePorts.take())
                let variables = variables(state: state, port: port, weChat: try await weChat.baseURL)
                let first = try await serveAndKill(variables, port: port)
                #expect(try await serveAndKill(variables, port: port) == first)
                #expect(weChat.issued.map(\.value) == [first])

                let files = FileManager.default
                #expect(try files.attributesOfItem(atPath: state)[.posixPermissions] as? Int == 0o700)
                for path in ["\(state)/secret", "\(state)/state"] {
                    #expect(try files.attributesOfItem(atPath: path)[.posixPermissions] as? Int == 0o600)
                    #expect(files.contents(atPath: path)?.contains(first.utf8) == false)
                }
            }
        }
    }

    /// Returns the token once the node leads, has checked it with WeChat and sees no reason to replace it.
    private func serveAndKill(_ variables: [String: String], port: Int) async throws -> String {
        try await withChildren { children in
            let node = try await children.start(try BuiltProgram.path, ["serve"], name: "node", environment: variables)
            try await eventually("it is ready: \(node.output)", within: .seconds(60)) {
                (try? await ask(port, .get("/readyz")))?.status == 200
            }
            let end = try await Finished(
                running: "sh", ["-c", #""$0" token wx1 | "$0" refresh wx1 --stale - --json"#, try BuiltProgram.path],
                environment: ["WXKEEPER_URL": "http://127.0.0.1:\(port)", "WXKEEPER_KEY": Self.key])
            #expect(end.output.contains(#""still_valid":true"#), "\(end.errors)")
            // A token in doubt would be promised for minutes only.
            #expect(end.output.contains(/"expires_in":7\d{3}/))
            try node.send(.kill)
            _ = try await node.ended()
            return String(try #require(end.output.firstMatch(of: /"access_token":"(.+?)"/)).1)
        }
    }

    @Test func secondNode_OnTheSameFolder_DoesNotStart() async throws {
        try await Folder.with { folder in
            try await withChildren { children in
                func start() async throws -> Child {
                    let variables = variables(state: folder.path, port: try await FreePorts.take())
                    return try await children.start(
                        try BuiltProgram.path, ["serve"], name: "node", environment: variables)
                }
                let first = try await start()
                try await eventually("it serves", within: .seconds(30)) { first.output.contains("serves on port") }
                let second = try await start()
                #expect(try await second.ended(within: .seconds(30)) == .exited(1))
                #expect(second.output.contains("LOCKED"), "\(second.output)")
            }
        }
    }
}
