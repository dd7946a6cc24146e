import Foundation
import KeeperCore
import KeeperHTTP
import KeeperTestKit
import LocalCluster
import Testing

@testable import KeeperConfiguration

/// `node.tls`, `node.plaintext`, `node.peers-ca` and `clients[].certificate`.
@Suite struct TLSTests {
    private static let good = Sample(node: "  tls: { certificate: a.pem, key: a-key.pem }\n  peers-ca: a.pem")

    /// Two certificates with their keys, by names as a configuration has them.
    private func files() async throws -> [String: String] {
        try await Folder.with { folder in
            var files = ["empty.pem": "", "text.pem": "no certificate"]
            for name in ["a", "b"] {
                let certificate = try await Certificate.make(for: "DNS:\(name).example", in: folder, as: name)
                files["\(name).pem"] = try String(contentsOfFile: certificate.path, encoding: .utf8)
                files["\(name)-key.pem"] = try String(contentsOfFile: certificate.keyPath, encoding: .utf8)
            }
            return files
        }
    }

    @Test func certificate_IsRead_AndNodesReachEachOtherByTLS() async throws {
        let files = try await files()
        let configuration = try configuration(Self.good.text, files: files)
        #expect(configuration.tls != nil)
        #expect(configuration.node.advertise == "https://127.0.0.1:2130")
        #expect(configuration.node.peersAuthorities == "/etc/a.pem")
        var dumped = ""
        dump(configuration, to: &dumped)
        #expect(!dumped.contains("PRIVATE"))
    }

    @Test func mistakes_AreToldUnderTheFile() async throws {
        let files = try await files()
        for (old, new, keyPath, words) in [
            ("key: a-key.pem", "key: b-key.pem", "node.tls.key", "another certificate"),
            ("key: a-key.pem", "key: a.pem", "node.tls.key", "without a private key"),
            (", key: a-key.pem", "", "node.tls.key", "found nothing"),
            ("certificate: a.pem", "certificate: a-key.pem", "node.tls.certificate", "without a certificate"),
            ("certificate: a.pem", "certificate: empty.pem", "node.tls.certificate", "without a certificate"),
            ("certificate: a.pem", "certificate: none.pem", "node.tls.certificate", "no such file"),
            ("peers-ca: a.pem", "peers-ca: text.pem", "node.peers-ca", "without a certificate"),
            ("peers-ca: a.pem", "advertise: http://a", "node.advertise", "https://"),
        ] {
            let found = problems(Self.good.text.replacing(old, with: new), files: files)
            #expect(found.map(\.keyPath) == [keyPath], "\(new)")
            #expect(found.first?.description.contains(words) == true, "\(found)")
        }
    }

    @Test func certificateThatEnds_IsNamed_WithItsLastDay() async throws {
        for (days, isOver, words) in [(30, false, nil), (2, false, "it ends on "), (30, true, "it ended on ")] {
            var files: [String: String] = [:]
            try await Folder.with { folder in
                let made = try await Certificate.make(for: "DNS:a.example", in: folder, days: days, isOver: isOver)
                files["a.pem"] = try String(contentsOfFile: made.path, encoding: .utf8)
                files["a-key.pem"] = try String(contentsOfFile: made.keyPath, encoding: .utf8)
            }
            let warnings = try read(Self.good.text, files: files).get().warnings
            let found = warnings.first { $0.keyPath == "node.tls.certificate" }?.message
            #expect(words.map { found?.hasPrefix($0) == true } ?? (found == nil), "\(String(describing: found))")
        }
    }

    @Test func otherCertificate_NeedsNoRestart_ButTLSItselfDoes() async throws {
        let files = try await files()
        let old = try configuration(Self.good.text, files: files)
        let other = Self.good.text.replacing("a-key.pem", with: "b-key.pem")
            .replacing("certificate: a.pem", with: "certificate: b.pem")
        #expect(try configuration(other, files: files).differences(from: old).needsRestart.isEmpty)
        #expect(try configuration(Sample().text).differences(from: old).needsRestart == ["node"])
    }
    // MARK: Clients that come by certificate

    private static let asking = "  tls: { certificate: a.pem, key: a-key.pem, client-ca: b.pem }"

    @Test func names_AreRead_AndTakeAKeysPlace() async throws {
        let files = try await files()
        let clients = "    certificate: spiffe://shop/web\n  - { id: pay, certificate: Pay.example, apps: all }"
        let configuration = try configuration(Sample(node: Self.asking, client: clients).text, files: files)
        let material = TLSMaterial(
            certificates: files["a.pem"] ?? "", key: files["a-key.pem"] ?? "", clientAuthorities: files["b.pem"])
        #expect(configuration.tls == material)
        #expect(configuration.clients.map(\.certificate) == [.uri("spiffe://shop/web"), .dns("pay.example")])
        #expect(configuration.clients.map(\.keys.count) == [1, 0])
    }

    @Test func name_NeedsAnAuthority_AndIsGivenOnce() async throws {
        let files = try await files()
        let clients =
            "    certificate: \"*.example\"\n  - { id: a, certificate: a.example, apps: all }\n"
            + "  - { id: b, certificate: A.example, apps: all }"
        let sample = Sample(node: Self.asking, client: clients)
        let first = "clients[0].certificate"
        #expect(problems(sample.text, files: files).map(\.keyPath) == [first, "clients[2].certificate"])
        let found = problems(Sample(client: "    certificate: a.example").text)
        #expect(found.map(\.keyPath) == [first] && found.first?.allowed.contains("node.tls.client-ca") == true)
        for file in ["empty.pem", "none.pem"] {
            let text = Sample(node: Self.asking.replacing("b.pem", with: file)).text
            #expect(problems(text, files: files).map(\.keyPath) == ["node.tls.client-ca"])
        }
    }

    // MARK: Without TLS

    /// Others reach a node without TLS only if the file says so in words.
    @Test(arguments: [
        ("0.0.0.0:1", false, false), ("\"[::]:1\"", false, false), ("10.0.0.11:1", false, false),
        ("node-1:1", false, false), ("10.0.0.11:1", true, true), ("0.0.0.0:1", true, true),
        ("127.0.0.1:1", false, true), ("localhost:1", false, true), ("\"[::1]:1\"", false, true),
        ("127.0.0.1:1", true, true),
    ])
    func plaintext_LeavesThisMachine_OnlyIfThatIsMeant(listen: String, isMeant: Bool, isGood: Bool) {
        let node = "  listen: \(listen)\n  advertise: http://a\n  plaintext: \(isMeant)"
        let found = problems(Sample(node: node).text)
        #expect(found.map(\.keyPath) == (isGood ? [] : ["node.listen"]))
        #expect(found.allSatisfy { $0.allowed.contains("node.plaintext: true") })
    }

    @Test func plaintext_BesideTLS_IsAMistake() async throws {
        let files = try await files()
        let text = Sample(node: Self.asking + "\n  plaintext: true").text
        #expect(problems(text, files: files).map(\.keyPath) == ["node.plaintext"])
    }
}
