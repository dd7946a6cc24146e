import Basics
import Certificates
import KeeperConfiguration
import RedisClient
import TestSupport
import Testing

@Suite struct RedisURLTests {
    @Test(arguments: [
        ("redis://h", RedisEndpoint(host: "h")),
        ("valkey://h:1/2", RedisEndpoint(host: "h", port: 1, database: 2)),
        ("redis://[::1]/?db=3", RedisEndpoint(host: "::1", database: 3)),
        ("redis://u:a%2Fb@c@h", RedisEndpoint(host: "h", user: "u", password: Secret("a/b@c"))),
        ("redis://:${P}@${H}", RedisEndpoint(host: "h", port: 7, password: Secret("/#?%41@ ${S}"))),
    ])
    func `a URL parses into an endpoint`(url: String, expected: RedisEndpoint) throws {
        let route = try read(cluster(url), ["P": "/#?%41@ ${S}", "H": "h:7"]).cluster?.redis

        guard case .address(let endpoint) = route else { throw LabError("expected a single server") }
        #expect(endpoint == expected)
    }

    @Test func `all seeds of a cluster share the login`() throws {
        let route = try read(cluster("rediss+cluster://u:p@a,[::1]:7")).cluster?.redis

        guard case .cluster(let seeds) = route else { throw LabError("expected a cluster") }
        #expect(seeds.map(\.address) == ["a:6379", "[::1]:7"])
        #expect(seeds[1].password == Secret("p"))
        #expect(seeds[1].tls != nil)
    }

    @Test func `sentinels have their own credentials`() throws {
        let yaml = cluster("rediss+sentinel://:p@a,b:1/main/2", "sentinel: { password: { value: q } }")

        let route = try read(yaml).cluster?.redis

        guard case .sentinel(let master, let sentinels, let server) = route else { throw LabError("no sentinels") }
        #expect(master == "main")
        #expect(server.database == 2)
        #expect(server.password == Secret("p"))
        #expect(sentinels.map(\.address) == ["a:26379", "b:1"])
        #expect(sentinels[1].password == Secret("q"))
        #expect(sentinels[1].tls != nil)
    }

    @Test(arguments: [
        ("unix:///run/redis.sock", "unix socket"),
        ("/run/redis.sock", "unix socket"),
        ("redis://a,b", "redis+cluster://"),
        ("redis+cluster://a/1", "only database 0"),
        ("redis://h?ssl=true", "other than ?db="),
        ("redis://h/1?db=2", "database"),
        ("redis://:a/b@h", "%2F"),
        ("redis://:100%@h", "%25"),
        ("redis://p@h", "colon"),
        ("redis+sentinel://a", "master"),
        ("redis://", "invalid host"),
        ("h:6379", "does not start with redis://"),
    ])
    func `an invalid URL gets a specific error`(url: String, explanation: String) {
        expectOne(errors(cluster(url)), containing: explanation)
    }
}
