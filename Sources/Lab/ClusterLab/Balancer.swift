/// A load balancer that runs the configuration from `deploy/` with this cluster's addresses and paths.
package enum Balancer: String, CaseIterable, Sendable {
    case haproxy, nginx

    func start(on front: Endpoint, for cluster: Cluster) async throws {
        let (sandbox, folder) = (cluster.sandbox, cluster.sandbox.path)
        let file = try sandbox.write(configuration(port: front.port, for: cluster), to: "\(self).conf")
        let arguments =
            switch self {
            case .haproxy: ["-db", "-f", file]
            case .nginx:
                ["-c", file, "-g", "daemon off; master_process off; error_log stderr; pid \(folder)/nginx.pid;"]
            }
        try await sandbox.start(rawValue, arguments).waitUntil("\(self) listens") {
            (try? await front.get("/internal/")) != nil
        }
    }

    private func configuration(port: Int, for cluster: Cluster) -> String {
        var text = String(
            decoding: self == .haproxy ? PackageResources.haproxy_cfg : PackageResources.nginx_conf,
            as: UTF8.self
        )
        if cluster.plan.admitsOperators { text.replace("internal|operate", with: "internal") }
        switch (self, cluster.certificate) {
        case (.haproxy, let tls?):
            text.replace(":2130", with: ":2130 ssl crt \(tls.path)")
            text.replace(":2131", with: ":2131 ssl ca-file \(tls.path)")
        case (.nginx, let tls?):
            text.replace(":2130", with: ":2130 ssl; ssl_certificate \(tls.path); ssl_certificate_key \(tls.keyPath)")
            text.replace("http://", with: "https://")
        case (_, nil): break
        }
        if cluster.plan.isPatient {
            text.replace(/(timeout (?:connect|check|queue|server|http-request)|_timeout) (?:500ms|\ds)/) {
                "\($0.1) 20s"
            }
        }
        // An ordinary user may have neither that many descriptors nor access to nginx's default paths.
        text = text.replacing("maxconn 8000", with: "maxconn 1600").replacing("maxconn 4000", with: "maxconn 800")
        let paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map {
            "\($0)_temp_path \(cluster.sandbox.path);"
        }
        text.replace("http {", with: "http {" + paths.joined())
        text.replace("/var/log/nginx/wxkeeper.log", with: "/dev/stdout")

        // Node a's line is the pattern for every node.
        return text.split(separator: "\n").flatMap { line -> [Substring] in
            if line.contains(":2132") || line.contains(":2133") { return [] }
            guard line.contains(":2131") else {
                return [line.replacing(":2130", with: ":\(port)").replacing("wxkeeper-2130", with: "wxkeeper-\(port)")]
            }
            return cluster.nodes.map {
                line.replacing(":2131", with: ":\($0.http.port)").replacing("server a ", with: "server \($0.name) ")
                    .replacing("read/a", with: "read/\($0.name)")
            }
        }.joined(separator: "\n") + "\n"
    }
}
