import Foundation
import KeeperConfiguration
import LocalCluster
import Testing

@testable import wxkeeper

/// What a further node has of the first one's configuration.
@Suite struct NodeFolderTests {
    private func joined(_ text: String) async throws -> String? {
        try await Folder.with { folder in
            try folder.write(text, to: NodeFolder.configuration)
            let place = NodePlace(id: "b", listen: try #require(HostPort("10.0.0.12:2130")))
            return try NodeFolder(joining: URL(fileURLWithPath: folder.path), as: place).files[NodeFolder.configuration]
        }
    }

    @Test func furtherNode_KeepsAllButTheFirstOnesPlace() async throws {
        let text = try await joined(
            """
            node:
                id: a
                listen: 10.0.0.11:2130       # for callers
                tls:
                    certificate: node.pem
                    key: node.key
            # Where callers look for it:
                advertise: https://a.example:2130

                drain: 5s
            cluster: {}
            """)
        #expect(
            text == """
                node:
                    id: b
                    listen: 10.0.0.12:2130
                    tls:
                        certificate: node.pem
                        key: node.key
                # Where callers look for it:

                    drain: 5s
                cluster: {}
                """)
    }

    @Test func furtherNode_IsInPlaintext_OnlyWhereNothingElseIsSaid() async throws {
        #expect(try await joined("cluster:\nnode:\n  id: a\n")?.contains("\n  plaintext: true ") == true)
        #expect(try await joined("cluster:\nnode:\n  plaintext: false\n")?.contains("plaintext: true") == false)
    }
}
