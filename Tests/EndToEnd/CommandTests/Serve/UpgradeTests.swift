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
        }
    }
}

extension Machine {
    fileprivate func unpack(_ folder: String, from release: String) async throws {
        try await run("tar -xf '\(repositoryPath)/Tests/Samples/\(release).tar.gz' && mv \(folder)/* .").checked()
    }

    /// Starts a node that cannot reach WeChat, so that a token can come only from the sample.
    fileprivate func serveSample(_ variables: String) async throws {
        let addresses = "WXKEEPER_LISTEN=\(address) WXKEEPER_WECHAT_BASE_URL=http://127.0.0.1:\(try sandbox.port())"
        try await start("\(variables) \(addresses) wxkeeper serve --config wxkeeper.yaml").waitFor("listening")
    }

    fileprivate func expectClientsAndEvent() async throws {
        try await waitUntil(curl("/events?appid=wxsample&wait=1"), prints: "sent before the upgrade")
        try await waitUntil(curl("/token", keyFile: "revoked-key"), prints: #""errcode":401"#)
    }

    fileprivate func expectTokenAndPass() async throws {
        try await waitUntil(curl("/token?appid=wxsample"), prints: readFile(sandbox.path + "/token"))
        // An invalid pass would get 42001. This one gets as far as the unreachable WeChat.
        try await waitUntil("curl -s \(address)/cgi-bin/menu/get?access_token=$(cat pass)", prints: #""errcode":-1"#)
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
