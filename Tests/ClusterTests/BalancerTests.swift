import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// The configurations in `deploy/haproxy` and `deploy/nginx`.
@Suite(.serialized) struct BalancerTests {
    @Test func statusPageAndReasonStayReachableWithoutAnyToken() async throws {
        try await withCluster {
            ($0.balancers, $0.startsNodes) = (Balancer.allCases, false)
        } do: { cluster in
            cluster.wechat.put(SimulatedApp(id: stable, secret: "changed"))
            for node in cluster.nodes { try await node.start() }
            for front in cluster.fronts {
                try await eventually(front, shows: "40125", at: "/token?appid=\(stable)")
                for path in ["/", "/status", "/history", "/metrics"] {
                    #expect(try await front.get("/token?appid=\(stable)").status == 503)
                    #expect(try await front.get(path).status == 200)
                }
                #expect(try await front.order(stable).status == 404)
            }
        }
    }

    @Test func readsPassAFrozenNodeAndUnsentCallsADeadOne() async throws {
        try await withCluster {
            ($0.balancers, $0.isPatient) = (Balancer.allCases, false)
        } do: { cluster in
            try await cluster.follower().kill()
            try await cluster.fronts.concurrentMap { front throws in
                for _ in 1...3 { #expect(try await front.get(cluster.call("echo"))["method"] == "GET") }
            }
            try await cluster.mend()
            try await cluster.leader().send(.suspend)
            await cluster.fronts.concurrentMap { front in
                for _ in 1...3 { #expect(await front.token(of: stable) != nil) }
            }
        }
    }

    /// curl itself resends a request if a connection that it has used before closes without an answer.
    @Test(arguments: Balancer.allCases, ["GET", "POST"])
    func callIsNotRepeatedWhenItsNodeDies(balancer: Balancer, method: String) async throws {
        try await withCluster {
            $0.balancers = [balancer]
        } do: { cluster in
            cluster.wechat.arm(SimulatedFault(.lostAnswer, endpoint: .echo, times: 1))
            let urls = ["/livez", cluster.call("echo")].map { cluster.front.url + $0 }
            async let curl = Finished(
                running: "curl",
                ["-s", "-X", method, "-w", "%{http_code} %{num_connects}"] + urls
            )
            var calls: [SimulatedCall] { cluster.wechat.calls.filter { $0.endpoint == .echo } }
            try await eventually("the call arrives") { !calls.isEmpty }
            try await #require(cluster.nodes.first { $0.name == calls[0].node }).kill()

            let output = try await curl.output
            #expect(output.hasSuffix("502 0"))
            #expect(calls.count == 1)
            try await eventually("it is logged without its query") {
                cluster.sandbox.output.contains("/cgi-bin/echo 502")
            }
        }
    }

    @Test(arguments: Balancer.allCases) func codeIsNotSentAgainWhenItsNodeDies(balancer: Balancer) async throws {
        try await withCluster {
            $0.balancers = [balancer]
        } do: { cluster in
            func login(_ code: String) -> String {
                let query = "appid=\(stable)&secret=\(cluster.plan.callerKey)&grant_type=authorization_code"
                return "\(cluster.front.url)/sns/jscode2session?\(query)&js_code=\(code)"
            }
            // These leave a kept connection to every node, which is where balancers like to try again.
            let earlier = (1...6).map { _ in login(cluster.wechat.issueCode(for: stable)) }
            #expect(try await Finished(running: "curl", ["-s"] + earlier).output.ranges(of: "session_key").count == 6)

            cluster.wechat.arm(SimulatedFault(.lostAnswer, endpoint: .session, times: 1))
            let code = cluster.wechat.issueCode(for: stable)
            let urls = [cluster.front.url + "/livez", login(code)]
            async let curl = Finished(running: "curl", ["-s", "-w", "%{http_code}"] + urls)
            try await eventually("the code arrives") { cluster.wechat.arrivals(of: code) > 0 }
            let sender = cluster.wechat.calls.last { $0.endpoint == .session }?.node
            try await #require(cluster.nodes.first { $0.name == sender }).kill()

            #expect(try await curl.output.hasSuffix("502"))
            #expect(cluster.wechat.arrivals(of: code) == 1)
        }
    }

    @Test func aProxyBeforeTheBalancerDoesNotLendItsAddress() async throws {
        try await withCluster {
            $0.balancers = Balancer.allCases
            $0.nodes = 1
        } do: { cluster throws in
            for front in cluster.fronts {
                let request = ["-s", "-w", "%{http_code}", front.url + "/sns/userinfo?access_token=of-a-user&openid=u"]
                #expect(try await Finished(running: "curl", request).output.hasSuffix("200"))
                let relayed = request + ["-H", "X-Forwarded-For: 203.0.113.9"]
                #expect(try await Finished(running: "curl", relayed).output.hasSuffix("307"))
            }
        }
    }

    @Test func nodesLearnTheCallersAddressWhichItCannotForge() async throws {
        let key = "a-key-that-works-from-one-address"
        try await withCluster {
            $0.balancers = Balancer.allCases
            $0.nodes = 1
            $0.clients = ["{ id: shop, key: { value: \(key) }, apps: all, can: [login], from: [127.0.0.7] }"]
        } do: { cluster in
            func logIn(at front: Endpoint, with options: [String]) async throws -> String {
                let code = cluster.wechat.issueCode(for: stable)
                let query = "appid=\(stable)&secret=\(key)&js_code=\(code)&grant_type=authorization_code"
                return try await Finished(running: "curl", options + ["\(front.url)/sns/jscode2session?\(query)"])
                    .checked()
            }
            for front in cluster.fronts {
                let honest = try await logIn(at: front, with: ["--interface", "127.0.0.7"])
                #expect(honest.contains("session_key"))
                let forgery = ["--interface", "127.0.0.8", "--header", "X-Forwarded-For: 127.0.0.7"]
                let forged = try await logIn(at: front, with: forgery)
                #expect(forged.contains("127.0.0.8"))
                #expect(!forged.contains("session_key"))
            }
        }
    }

    @Test func largeBodiesStream() async throws {
        try await withCluster {
            ($0.balancers, $0.nodes) = (Balancer.allCases, 1)
        } do: { cluster in
            let (size, file) = (24_000_000, cluster.sandbox.path + "/media")
            for front in cluster.fronts {
                try await Finished(
                    running: "curl",
                    ["-sSo", file, front.url + cluster.call("media/get") + "&media_id=\(size)"]
                ).checked()
                let upload = try await Finished(
                    running: "curl",
                    ["--data-binary", "@\(file)", front.url + cluster.call("media/upload")]
                )
                #expect(upload.output.contains("\"bytes\":\(size)"))

                // A balancer that buffers would wait for the rest, and the node could not refuse the key.
                let stub = [
                    "-m30", "-d", "start", "-H", "Content-Length: \(size)",
                    front.url + "/cgi-bin/media/upload?access_token=x",
                ]
                #expect(try await Finished(running: "curl", stub).output.contains("40001"))
            }
        }
    }
}

extension Cluster {
    fileprivate func call(_ path: String) -> String {
        "/cgi-bin/\(path)?from_appid=\(stable)&access_token=\(plan.callerKey)"
    }
}
