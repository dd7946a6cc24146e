/// A load balancer that runs the configuration from `deploy/`, adapted to a cluster's addresses and paths.
///
/// In both shipped files the balancer listens on port 2130, and nodes a, b and c on 2131, 2132 and 2133.
package enum Balancer: String, CaseIterable, Sendable {
    case haproxy, nginx

    func start(at front: LabClient, for cluster: Cluster) async throws {
        let sandbox = cluster.sandbox
        let file = try sandbox.write(configuration(port: front.port, for: cluster), to: "\(rawValue).conf")

        // Both stay in the foreground and log to standard error.
        let arguments: [String]
        switch self {
        case .haproxy:
            arguments = ["-db", "-f", file]
        case .nginx:
            let directives = "daemon off; master_process off; error_log stderr; pid \(sandbox.path)/nginx.pid;"
            arguments = ["-c", file, "-g", directives]
        }

        let process = try await sandbox.start(rawValue, arguments)
        try await process.waitUntil("\(rawValue) is listening") {
            // The balancer rejects this path itself, so it responds even if no node is running.
            let response = try? await front.get("/internal/")
            return response != nil
        }
    }

    private func configuration(port: Int, for cluster: Cluster) -> String {
        let shippedFile = self == .haproxy ? PackageResources.haproxy_cfg : PackageResources.nginx_conf
        var text = String(decoding: shippedFile, as: UTF8.self)

        // Treat the rest of the loopback range as the internet, so that a test can connect as an outsider.
        text.replace("127.0.0.0/8", with: "127.0.0.0/16")
        if let certificate = cluster.certificate {
            addTLS(to: &text, with: certificate)
        }
        if cluster.plan.hasLongTimeouts {
            extendTimeouts(in: &text)
        }
        adaptForUnprivilegedUser(&text, folder: cluster.sandbox.path)

        let lines = text.split(separator: "\n").flatMap { rewritePorts($0, port: port, nodes: cluster.nodes) }
        return lines.joined(separator: "\n") + "\n"
    }

    private func addTLS(to text: inout String, with certificate: Certificate) {
        switch self {
        case .haproxy:
            text.replace(":2130", with: ":2130 ssl crt \(certificate.path)")
            text.replace(":2131", with: ":2131 ssl ca-file \(certificate.path)")
        case .nginx:
            let files = "ssl_certificate \(certificate.path); ssl_certificate_key \(certificate.keyPath)"
            text.replace(":2130", with: ":2130 ssl; \(files)")
            text.replace("http://", with: "https://")
        }
    }

    /// Raises every timeout below 10 seconds to 20.
    private func extendTimeouts(in text: inout String) {
        let shortTimeout = /(?<setting>timeout (?:connect|check|queue|server|http-request)|_timeout) (?:500ms|\ds)/
        text.replace(shortTimeout) { match in "\(match.setting) 20s" }
    }

    /// Lowers HAProxy's connection limits and moves nginx's files, so that both can run without root.
    private func adaptForUnprivilegedUser(_ text: inout String, folder: String) {
        switch self {
        case .haproxy:
            text.replace("maxconn 8000", with: "maxconn 1600")
            text.replace("maxconn 4000", with: "maxconn 800")
        case .nginx:
            let temporaryPaths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map {
                "\($0)_temp_path \(folder);"
            }
            text.replace("http {", with: "http {" + temporaryPaths.joined())
            text.replace("/var/log/nginx/wxkeeper.log", with: "/dev/stdout")
        }
    }

    /// Rewrites a configuration line to use the cluster's ports.
    ///
    /// The line for node a is repeated for each node, and the lines for b and c are dropped.
    private func rewritePorts(_ line: Substring, port: Int, nodes: [LabNode]) -> [Substring] {
        if line.contains(":2132") || line.contains(":2133") {
            return []
        }
        if line.contains(":2131") {
            return nodes.map { node in
                line.replacing(":2131", with: ":\(node.http.port)")
                    .replacing("server a ", with: "server \(node.name) ")
                    .replacing("read/a", with: "read/\(node.name)")
            }
        }
        // The name of HAProxy's internal socket must also be unique on the machine.
        return [line.replacing(":2130", with: ":\(port)").replacing("wxkeeper-2130", with: "wxkeeper-\(port)")]
    }
}
