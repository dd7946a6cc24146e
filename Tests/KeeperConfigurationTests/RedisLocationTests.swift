import Foundation
import KeeperTestKit
import LocalCluster
import Testing

@testable import KeeperConfiguration

/// `cluster.redis` in its longer forms, `cluster.redis-tls` and `cluster.sentinel`.
@Suite struct RedisLocationTests {
    private static func sample(_ url: String, _ cluster: String = "") -> String {
        Sample(cluster: cluster).text.replacing("redis://127.0.0.1:6379", with: url)
    }

    @Test func sentinels_AreNamed_WithTheirMasterAndTheirOwnPassword() throws {
        let text = Self.sample(
            "redis+sentinel://keeper:${P}@${HOSTS},s3:7/mymaster/2",
            "  sentinel: { user: watcher, password: { value: short } }")
        let redis = try configuration(text, variables: ["P": "a,b/c", "HOSTS": "s1,s2:7"]).redis
        #expect(redis.form == .sentinel(master: "mymaster") && redis.database == 2 && !redis.isSecured)
        #expect(redis.addresses.map(\.description) == ["s1:26379", "s2:7", "s3:7"])
        #expect(redis.user == "keeper" && redis.password?.reveal() == "a,b/c")
        #expect(redis.sentinelLogin == .init(user: "watcher", password: Secret("short")))
        #expect("\(redis)" == "the master mymaster that the sentinels s1:26379, s2:7, s3:7 name")
    }

    @Test func tls_IsThatOfTheMachine_UnlessToldOtherwise() async throws {
        let files = try await Folder.with { folder in
            let certificate = try await Certificate.make(for: "DNS:redis", in: folder)
            return [
                "ca.pem": try String(contentsOfFile: certificate.path, encoding: .utf8),
                "key.pem": try String(contentsOfFile: certificate.keyPath, encoding: .utf8),
            ]
        }
        let plain = try configuration(Self.sample("rediss+sentinel://h1,h2/m")).redis
        #expect(plain.tls != nil)
        let own = "  redis-tls: { ca: ca.pem, certificate: ca.pem, key: key.pem }"
        let shown = try configuration(Self.sample("rediss://h", own), files: files).redis
        #expect(shown.tls != plain.tls && shown.tls != nil)
        #expect(try configuration(Self.sample("rediss://h", own), files: files).cluster?.redis == shown, "read again")
        let copy = plain
        let elsewhere = try configuration(Self.sample("rediss+sentinel://h1/m", own), files: files).redis
        #expect(!plain.renewFiles(from: elsewhere), "that is another Redis")
        let renewed = try configuration(Self.sample("rediss+sentinel://h1,h2/m", own), files: files).redis
        #expect(plain.renewFiles(from: renewed) && copy == renewed && !plain.renewFiles(from: renewed))
        for (url, old, new, keyPath) in [
            ("redis://h", "", "", "cluster.redis-tls"),
            ("rediss://h", "ca: ca.pem", "ca: key.pem", "cluster.redis-tls.ca"),
            ("rediss://h", "certificate: ca.pem", "certificate: none.pem", "cluster.redis-tls.certificate"),
            ("rediss://h", ", key: key.pem", "", "cluster.redis-tls.key"),
            ("rediss://h", "key: key.pem", "key: ca.pem", "cluster.redis-tls.key"),
        ] {
            let text = Self.sample(url, old.isEmpty ? own : own.replacing(old, with: new))
            #expect(problems(text, files: files).map(\.keyPath) == [keyPath], "\(url) \(new)")
        }
    }

    @Test func sentinelsPassword_BesideAnotherForm_IsAMistake() {
        let text = Self.sample("redis://h", "  sentinel: { password: { value: short } }")
        #expect(problems(text).map(\.keyPath) == ["cluster.sentinel"])
        let nobody = Self.sample("redis+sentinel://h/m", "  sentinel: { user: watcher }")
        #expect(problems(nobody).map(\.keyPath) == ["cluster.sentinel.password"])
    }
}
