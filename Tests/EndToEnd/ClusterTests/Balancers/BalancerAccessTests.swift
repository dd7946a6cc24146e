import TestSupport
import Testing

/// Tests how the configurations in `deploy/haproxy` and `deploy/nginx` handle admin and operator requests.
///
/// A script stands in for the nodes, so the tests can see exactly what the balancer forwards.
@Suite(.throttled) struct BalancerAccessTests {
    /// The lab's balancers treat this loopback range as public.
    private let fromPublicAddress = ["--interface", "127.1.0.1"]

    @Test func `a request from a private address is forwarded with its method, body and host`() async throws {
        try await withScriptedNodes { front, _ throws in
            let host = "127.0.0.1:\(front.port)"
            for path in ["/admin/clients/shop", "/operate/refresh"] {
                for method in ["GET", "POST", "PUT", "DELETE"] {
                    let response = try await curl(["--request", method, "--data", "{}", front.url + path])
                    #expect(response == "got \(method) \(host) http {} 200")
                }
            }

            let behindTLS = try await curl(["--header", "X-Forwarded-Proto: https", front.url + "/login"])
            #expect(behindTLS.contains(" https "))
        }
    }

    @Test func `a public address can reach the console but not admin paths`() async throws {
        let variants = [
            "/operate/step-down", "/admin/clients", "//admin/clients", "/%61dmin/clients", "/admin%2Fclients",
            "/ADMIN/clients", "/admin/clients/%zz", "/admin/clients/..%2F..%2Fstatus", "/admin/../status",
            "http://elsewhere/admin/clients",
        ]
        try await withScriptedNodes { front, _ throws in
            for path in ["/login", "/logout", "/calls", "/usage", "/status"] {
                #expect(try await curl(fromPublicAddress + [front.url + path]).hasSuffix("200"), "\(path)")
            }
            for target in variants {
                let request = ["--request-target", target, "--header", "Host: elsewhere", front.url]
                #expect(try await curl(fromPublicAddress + request).contains(/\s(400|403)$/), "\(target)")
            }
        }
    }

    @Test func `an admin request through a private proxy is rejected`() async throws {
        try await withScriptedNodes { front, _ throws in
            for header in ["X-Forwarded-For: 10.0.0.9", "X-Real-IP: 203.0.113.9", "Forwarded: for=203.0.113.9"] {
                let response = try await curl(["--header", header, front.url + "/admin/clients"])
                #expect(response.contains("only from private addresses"), "\(header)")
            }
        }
    }

    /// The first request opens keep-alive connections, on which both curl and the balancers tend to retry.
    @Test func `a change is not retried when the node closes the connection`() async throws {
        try await withScriptedNodes { front, nodes in
            for method in ["POST", "PUT", "DELETE"] {
                for prefix in ["admin", "operate"] {
                    let path = "/\(prefix)/\(front.port)/drop"
                    let output = try await curl(["--request", method, front.url + "/admin/warm-up", front.url + path])

                    #expect(output.hasSuffix("502"))
                    try await nodes.waitFor("dropped \(method) \(path)")
                    #expect(nodes.output.ranges(of: "dropped \(method) \(path)").count == 1)
                }
            }
        }
    }

    /// Runs `body` for each balancer once it can reach a node.
    private func withScriptedNodes(_ body: (LabClient, ChildProcess) async throws -> Void) async throws {
        try await withCluster {
            $0.balancers = Balancer.installed
            $0.startsNodes = false
        } do: { cluster in
            let ports = cluster.nodes.map { "\($0.http.port)" }
            let nodes = try await cluster.sandbox.start(TestProgram.path("echo_nodes.py"), ports)

            for front in cluster.fronts {
                try await eventually("the balancer finds a node") { await front.isOK("/livez") }
                try await body(front, nodes)
            }
        }
    }

    /// Returns each response body, followed by a space and the status code.
    private func curl(_ arguments: [String]) async throws -> String {
        try await ProcessResult(running: "curl", ["--silent", "--write-out", " %{http_code}"] + arguments).output
    }
}
