import ClusterObservation
import Foundation
import Testing

@testable import LocalCluster

extension TakingTurns {
    /// The load balancers' files that we ship, run by the programs they are for, before nodes that are all dead.
    @Suite struct BalancerTests {
        private static let key = "a-key-in-a-query"

        private static func isInstalled(_ program: String) -> Bool {
            ProgramPath.text.split(separator: ":").contains {
                FileManager.default.isExecutableFile(atPath: "\($0)/\(program)")
            }
        }

        /// A file of `deploy`, for ports that are free here.
        private func shipped(_ name: String, port: Int) async throws -> String {
            let root = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../..")
            var text = try String(contentsOf: root.appending(path: "deploy/\(name)"), encoding: .utf8)
            text = text.replacing("127.0.0.1:2130", with: "127.0.0.1:\(port)")
            for node in 2131...2133 {
                text = text.replacing("127.0.0.1:\(node)", with: "127.0.0.1:\(try await FreePorts.take())")
            }
            return text
        }

        /// What nobody may ask through it is not there; what fails is logged without its query.
        private func expectDiscretion(at port: Int, log: () throws -> String) async throws {
            try await eventually("the load balancer listens", within: .seconds(20)) {
                (try? await ask(port, .get("/livez"))) != nil
            }
            for path in ["/internal/refresh", "/operate/step-down"] {
                #expect(try await ask(port, .get(path)).status == 404, "\(path)")
            }
            let path = "/cgi-bin/token"
            #expect(try await ask(port, .get("\(path)?secret=\(Self.key)")).status >= 500)
            try await eventually("the failure is logged") { try log().contains("GET \(path) ") }
            let text = try log()
            #expect(!text.contains(Self.key))
        }

        @Test(.enabled(if: isInstalled("nginx"), "nginx is not installed"))
        func nginx_HidesWhatIsNotForCallers_AndLogsNoQuery() async throws {
            let port = try await FreePorts.take()
            let text = try await shipped("nginx/nginx.conf", port: port)
            try await Folder.with { folder in
                let path = try folder.write(
                    text.replacing("/var/log/nginx", with: folder.path)
                        .replacing("http {", with: "http {\n\(NginxConfiguration.scratch(in: folder.path))"),
                    to: "nginx.conf")
                try await withChildren { children in
                    let main = "daemon off; pid \(folder.path)/nginx.pid;"
                    let nginx = try await children.start(
                        "nginx", ["-p", folder.path, "-e", "stderr", "-g", main, "-c", path], name: "nginx")
                    try await expectDiscretion(at: port) {
                        try nginx.output + String(contentsOfFile: "\(folder.path)/wxkeeper.log", encoding: .utf8)
                    }
                }
            }
        }

        @Test(.enabled(if: isInstalled("haproxy"), "haproxy is not installed"))
        func haproxy_HidesWhatIsNotForCallers_AndLogsNoQuery() async throws {
            let port = try await FreePorts.take()
            let text = try await shipped("haproxy/haproxy.cfg", port: port)
            try await Folder.with { folder in
                // As whoever wants a log is told to do it.
                let path = try folder.write(
                    text.replacing("# log-format", with: "log stdout format raw local0\n    log-format"),
                    to: "haproxy.cfg")
                try await withChildren { children in
                    let haproxy = try await children.start("haproxy", ["-db", "-f", path], name: "haproxy")
                    try await expectDiscretion(at: port) { haproxy.output }
                }
            }
        }
    }
}
