import TestSupport
import Testing

/// Starts this version on the data that each release has left behind.
///
/// `deploy/dev/record-sample.sh` records the samples. Never replace one that has been released.
@Suite(.throttled, .serialized) struct UpgradeTests {
    private static let releases = ["1.0.0-rc.1"]

    @Test(arguments: releases) func `a single node keeps its state`(from release: String) async throws {
        try await Machine.with { machine in
            try await machine.unpack("single", from: release)
            try await machine.serveSample("WXKEEPER_NODE_ID=old")

            try await machine.expectClientsAndEvent()
            try await machine.expectTokenAndPass()
            try await machine.expectChanges()
        }
    }

    @Test(arguments: releases, ["mv", "cp"])
    func `a single node rotates its secret, and keeps all but its passes`(
        from release: String,
        command: String
    ) async throws {
        try await Machine.with { machine in
            try await machine.unpack("single", from: release)
            let oldSecret = try await machine.run("cat state/secret").checked()
            try await machine.run("\(command) state/secret state/secondary-secret").checked()

            let node = try await machine.serveSample("WXKEEPER_NODE_ID=old")
            try await node.waitFor("deleted secondary-secret")
            try await machine.waitUntil(machine.callWithPass, prints: #""errcode":42001"#)
            await node.kill()
            try await machine.serveSample("WXKEEPER_NODE_ID=old")

            #expect(try await machine.run("cat state/*secret").checked().contains(oldSecret) == false)
            try await machine.expectClientsAndEvent()
            try await machine.expectToken()
        }
    }

    @Test(arguments: releases) func `a single node that lost its secret says where to put it`(
        from release: String
    ) async throws {
        try await Machine.with { machine in
            try await machine.unpack("single", from: release)
            try await machine.run("mv state/secret old-secret").checked()

            let errors = try await machine.run("wxkeeper check --config wxkeeper.yaml").errors

            #expect(errors.contains("a file named secondary-secret") && !errors.contains("cluster.secondary-secret"))
        }
    }

    @Test(arguments: releases) func `a node refills an empty Redis from its disk`(from release: String) async throws {
        try await Machine.with { machine in
            try await machine.unpack("cluster", from: release)
            let redis = try await RedisServer(in: machine.sandbox)
            try await machine.serveSample("WXKEEPER_NODE_ID=new WXKEEPER_REDIS=\(redis.url)")

            try await machine.expectClientsAndEvent()
            try await machine.expectOldMember()
        }
    }

    @Test(arguments: releases) func `a new node finds everything in Redis`(from release: String) async throws {
        try await Machine.with { machine in
            try await machine.unpack("cluster", from: release)
            try await machine.run("rm -r state").checked()
            let redis = try await RedisServer(["--dbfilename", "dump.rdb"], in: machine.sandbox)
            try await machine.serveSample("WXKEEPER_NODE_ID=new WXKEEPER_REDIS=\(redis.url)")

            try await machine.expectClientsAndEvent()
            try await machine.expectTokenAndPass()
            try await machine.expectOldMember()
            try await machine.expectChanges()
        }
    }
}

extension Machine {
    fileprivate func unpack(_ folder: String, from release: String) async throws {
        try await run("tar -xf '\(repositoryPath)/Tests/Samples/\(release).tar.gz' && mv \(folder)/* .").checked()
    }

    /// Starts a node that cannot reach WeChat, so that a token can come only from the sample.
    @discardableResult
    fileprivate func serveSample(_ variables: String) async throws -> ChildProcess {
        let addresses = "WXKEEPER_LISTEN=\(address) WXKEEPER_WECHAT_BASE_URL=http://127.0.0.1:\(try sandbox.port())"
        let node = try await start("\(variables) \(addresses) wxkeeper serve --config wxkeeper.yaml")
        try await node.waitFor("listening")
        return node
    }

    fileprivate func expectClientsAndEvent() async throws {
        try await waitUntil(curl("/events?appid=wxsample&wait=1"), prints: "sent before the upgrade")
        try await waitUntil(curl("/token", keyFile: "revoked-key"), prints: #""errcode":401"#)
    }

    fileprivate var callWithPass: String { "curl -s \(address)/cgi-bin/menu/get?access_token=$(cat pass)" }

    fileprivate func expectToken() async throws {
        try await waitUntil(curl("/token?appid=wxsample"), prints: readFile(sandbox.path + "/token"))
    }

    fileprivate func expectTokenAndPass() async throws {
        try await expectToken()
        // An invalid pass would get 42001. This one gets as far as the unreachable WeChat.
        try await waitUntil(callWithPass, prints: #""errcode":-1"#)
    }

    fileprivate func expectChanges() async throws {
        try await waitUntil("WXKEEPER_KEY=the-admin-key-of-the-samples wxkeeper history", prints: "revoked client")
    }

    fileprivate func expectOldMember() async throws {
        try await waitUntil(
            "WXKEEPER_KEY=the-admin-key-of-the-samples wxkeeper node list | grep ^old",
            prints: "stopped"
        )
    }

    private func curl(_ target: String, keyFile: String = "key") -> String {
        "curl -s --oauth2-bearer $(cat \(keyFile)) '\(address)\(target)'"
    }
}
