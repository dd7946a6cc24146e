import KeeperCore
import Testing

@testable import KeeperHTTP

@Suite struct ClusterSecretTests {
    private let secret = World.secret

    @Test func fingerprint_IsTheSameOnEveryNode_AndInNoOtherCluster() {
        let bytes = Array("a secret of this cluster alone".utf8)
        let fingerprint = secret.fingerprint(of: Token("TOKEN"))
        #expect(fingerprint.rawValue.count == 16)
        #expect(fingerprint == ClusterSecret(bytes, cluster: "test").fingerprint(of: Token("TOKEN")))
        #expect(fingerprint != ClusterSecret(bytes, cluster: "prod").fingerprint(of: Token("TOKEN")))
        #expect(fingerprint != ClusterSecret(bytes + [0], cluster: "test").fingerprint(of: Token("TOKEN")))
        #expect(fingerprint != secret.fingerprint(of: Token("TOKEM")))
    }

    @Test func secret_PrintsAsRedacted() {
        #expect("\(secret)" == "<redacted>")
        #expect(String(reflecting: secret) == "<redacted>")
        var dumped = ""
        dump(secret, to: &dumped)
        #expect(!dumped.contains("Key"))
    }

}
