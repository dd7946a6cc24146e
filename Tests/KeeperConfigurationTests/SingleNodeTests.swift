import Foundation
import KeeperTestKit
import LocalCluster
import Testing

@testable import KeeperConfiguration

/// A configuration without a `cluster` section.
@Suite struct SingleNodeConfigurationTests {
    @Test(arguments: [
        ("", ["HOME": "/h/"], "/h/.local/state/wxkeeper"),
        ("", ["HOME": "/h", "XDG_STATE_HOME": "relative"], "/h/.local/state/wxkeeper"),
        ("", ["HOME": "/h", "XDG_STATE_HOME": "/x"], "/x/wxkeeper"),
        ("", ["XDG_STATE_HOME": "/x", "STATE_DIRECTORY": "/s:/other"], "/s"),
        ("node: { state: /f }", ["STATE_DIRECTORY": "/s"], "/f"),
        ("node: { state: /f }", ["WXKEEPER_STATE": "/v"], "/v"),
    ])
    func stateFolder_IsTheMostSpecificOneGiven(text: String, variables: [String: String], path: String) throws {
        #expect(try configuration(text, variables: variables).storage == .folder(path))
    }

    @Test func stateFolder_IsChecked_ButNotCreated() async throws {
        try await Folder.with { folder in
            let good = try folder.write("node: { state: new/state }", to: "good.yaml")
            let storage = try ConfigurationFile.load(good, environment: [:]).configuration.storage
            #expect(storage == .folder("\(folder.path)/new/state"))
            #expect(!FileManager.default.fileExists(atPath: "\(folder.path)/new"))
            let bad = try folder.write("node: { state: good.yaml/state }", to: "bad.yaml")
            let error = #expect(throws: ConfigurationProblems.self) {
                try ConfigurationFile.load(bad, environment: [:])
            }
            #expect(error?.problems.map(\.keyPath) == ["node.state"])
        }
    }

    @Test(arguments: [
        ("cluster:", [:]), ("cluster: { name: prod }", [:]), ("", ["WXKEEPER_CLUSTER_SECRET": Sample.secret]),
    ])
    func incompleteCluster_IsNeverTakenForASingleNode(text: String, variables: [String: String]) {
        #expect(
            problems("node: { state: /s }\n" + text, variables: variables).contains { $0.keyPath == "cluster.redis" })
    }

    @Test func publish_NeedsRedis() {
        let text = "node: { state: /s }\napps: [{ appid: wx1, secret: { value: \(Sample.secret) }, publish: [seed] }]"
        #expect(problems(text).map(\.allowed) == ["publish only with cluster.redis"])
    }

    @Test func advertise_IsNotRequired() {
        #expect(problems("node: { state: /s, listen: \"0.0.0.0:2130\", plaintext: true }").isEmpty)
    }

    @Test func addingACluster_LeavesTheStateKeyHarmless() throws {
        #expect(try configuration(Sample(node: "  state: /s").text).cluster != nil)
    }
}
