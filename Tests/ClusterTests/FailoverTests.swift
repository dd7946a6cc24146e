import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Judges all but the time to a new leader, which depends on the machine; `wxkeeper-lab drill` judges that too.
func rehearse(_ name: String, hasTLS: Bool = false) async throws {
    let drill = try #require(Drill.all.first { $0.name == name })
    var options = Drill.Options()
    (options.readsPerSecond, options.hasTLS, options.isPatient) = (20, hasTLS, true)
    let violations = try await drill.run(options).violations(
        rotations: drill.neededRotations,
        allowedDeadTime: allowedDeadTime
    )
    #expect(violations == [])
}

@Suite(.serialized) struct FailoverTests {
    @Test func leaderKilledInACallIsFollowedByOneRepair() async throws { try await rehearse("kill-leader-in-call") }

    @Test func leaderThatIsCutOffIsReplacedOverTLS() async throws { try await rehearse("cut-leader", hasTLS: true) }

    @Test func oldBackupBringsNoDeadTokenBack() async throws { try await rehearse("redis-restore") }

    @Test func sentinelFailoverGoesUnnoticed() async throws { try await rehearse("redis-failover") }
}

/// Something happens to the leader around a rotating call.
@Suite(.serialized) struct OpenCallTests {
    @Test func stoppedLeaderStillStoresItsToken() async throws {
        try await withCluster {
            $0.apps = [.init(classic, .classic)]
        } do: { cluster in
            let leader = try await cluster.leader()
            cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayAfter: .seconds(1)))
            async let answer = leader.http.order(classic) { cluster.wechat.hasStruck }
            try await eventually("the call is open") { cluster.issued == 2 }
            try await leader.stop()
            #expect(try await answer?.status == 200)
            try await cluster.token(of: classic)
            #expect(cluster.issued == 2)
        }
    }

    /// The sleeper's request arrives after its successor's, so the stored token is no longer the newest.
    @Test func leaderFrozenJustBeforeSendingIsRepairedWhenItWakes() async throws {
        try await withCluster {
            ($0.apps, $0.overlap, $0.nodes, $0.startsNodes) = ([.init(classic, .classic)], .seconds(20), 2, false)
        } do: { cluster in
            let (library, trigger) = (cluster.sandbox.path + "/freeze.so", cluster.sandbox.path + "/trigger")
            try await Finished(running: "clang", ["-shared", "-fPIC", "-o", library, "-xc", "-"], input: Self.freezer)
                .checked()
            for node in cluster.nodes {
                try await node.start(environment: ["LD_PRELOAD": library, "TRIGGER": trigger])
            }
            try await cluster.mend()
            let (leader, follower) = try await (cluster.leader(), cluster.follower())
            let old = cluster.wechat.token(of: classic)

            try cluster.sandbox.write("", to: "trigger")
            async let _ = leader.http.order(classic) { (try? readFile(trigger)) == nil }
            try await eventually("the successor has a new token", every: .milliseconds(100)) {
                await follower.http.token(of: classic) ?? old != old
            }
            leader.send(.resume)
            try await eventually("the late request arrives") { cluster.issued >= 3 }
            try await cluster.token(of: classic)
            let callers = cluster.wechat.calls.filter(\.isRotating).map(\.node)
            #expect(callers == [leader, follower, leader, follower].map(\.name))
        }
    }

    @Test func callOfALeaderWithLongerTimeoutsIsWaitedFor() async throws {
        try await withCluster {
            ($0.apps, $0.overlap, $0.nodes) = ([.init(classic, .classic)], .seconds(20), 2)
            ($0.hasRelays, $0.startsNodes) = (true, false)
        } do: { cluster in
            let slow = cluster.nodes[0]
            try slow.configure(replacing: "ttl: 3s", with: "ttl: 12s")
            try slow.configure(replacing: "timeout: 3s", with: "timeout: 8s")
            try cluster.nodes[1].configure(replacing: "timeout: 3s", with: "timeout: 1s")
            try await slow.start()
            try await cluster.leader()
            try await cluster.mend()

            cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayBefore: .seconds(7.5)))
            async let _ = slow.http.order(classic) { cluster.wechat.hasStruck }
            try await eventually("the call is open") { cluster.wechat.hasStruck }
            slow.relays[.redis]?.cut()
            try await eventually("the next leader has called too") { cluster.issued >= 3 }
        }
    }

    /// Stops the process after its last look at the clock, once the trigger file exists.
    private static let freezer = """
        #include <signal.h>
        #include <stdlib.h>
        #include <string.h>
        #include <sys/socket.h>
        #include <unistd.h>
        ssize_t send(int socket, const void *bytes, size_t count, int flags) {
            if (count > 19 && !memcmp(bytes, "GET /cgi-bin/token?", 19) && !unlink(getenv("TRIGGER"))) raise(SIGSTOP);
            return sendto(socket, bytes, count, flags, 0, 0);
        }
        """
}
