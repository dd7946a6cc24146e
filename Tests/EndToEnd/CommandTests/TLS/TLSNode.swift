import TestSupport
import WeChatSimulator

/// A single node running with TLS, plus a webhook that receives its alarms.
///
/// The node initially serves a certificate named `old` from the `tls` directory.
struct TLSNode {
    let machine: Machine
    let process: ChildProcess
    let webhook: ChildProcess

    static func with(daysLeft: Int = 30, hasRedis: Bool = false, _ body: (TLSNode) async throws -> Void) async throws {
        try await Machine.with { machine in
            let webhookPort = try machine.sandbox.port()
            let webhook = try await machine.start("webhook.py \(webhookPort)")
            try await webhook.waitFor("listening")

            _ = try await Certificate.make(in: machine.sandbox, as: "old", days: daysLeft)
            try await machine.mountCertificate("old")
            let cluster = hasRedis ? clusterSection(try await RedisServer(in: machine.sandbox)) : ""
            let yaml = """
                node: { id: a, listen: "\(machine.address)", tls: { certificate: tls/tls.crt, key: tls/tls.key } }
                apps: [{ appid: \(appid), secret: { value: \(appSecret) } }]
                alarms: { webhook: { value: "http://127.0.0.1:\(webhookPort)/alarms" } }
                \(observerSection)
                """
            try machine.sandbox.write(cluster + yaml, to: "a.yaml")

            let process = try await machine.start()
            try await process.waitFor("code=listening")
            try await body(TLSNode(machine: machine, process: process, webhook: webhook))
        }
    }

    /// Writes `NAME.pem` and `NAME.pem.key`.
    func makeCertificate(_ name: String, daysLeft: Int = 30) async throws {
        _ = try await Certificate.make(in: machine.sandbox, as: name, days: daysLeft)
    }

    /// Returns the response body without verifying the certificate.
    func read(_ path: String) async throws -> String {
        try await machine.run(curl(path)).output
    }

    func waitUntil(_ path: String, contains text: String) async throws {
        try await machine.waitUntil(curl(path), prints: text)
    }

    /// Whether the node presents the named certificate on new connections.
    func isServing(_ name: String) async throws -> Bool {
        try await machine.run("curl -sf --cacert \(name).pem https://\(machine.address)/livez").terminationStatus
            == .exited(0)
    }

    func waitUntilServing(_ name: String) async throws {
        try await eventually("the node serves \(name).pem", every: .milliseconds(500)) {
            try await isServing(name)
        }
    }

    private func curl(_ path: String) -> String {
        "curl -sk -H 'Authorization: Bearer \(clientKey)' https://\(machine.address)\(path)"
    }
}

extension Machine {
    /// Writes a certificate to the file `pem` and its key to the file `key`.
    ///
    /// The arguments are passed to `openssl req`.
    func makeCertificate(key: String, signing: String = "") async throws {
        let subject = "-subj /CN=a -addext subjectAltName=IP:127.0.0.1"
        try await run("openssl req -x509 -newkey \(key) -nodes \(subject) \(signing) -keyout key -out pem").checked()
    }

    /// Writes `a.yaml` for a node with a new certificate from `makeCertificate`.
    func configureTLS(key: String, signing: String = "") async throws {
        try await makeCertificate(key: key, signing: signing)
        let yaml = """
            node: { listen: "\(address)", tls: { certificate: pem, key: key } }
            apps: [{ appid: \(appid), secret: { value: \(appSecret) } }]
            """
        try sandbox.write(yaml, to: "a.yaml")
    }

    /// Points `tls/tls.crt` and `tls/tls.key` at a certificate, the same way Kubernetes updates a mounted secret.
    func mountCertificate(_ name: String) async throws {
        let script = """
            set -e
            mkdir -p tls/..\(name)
            cp -p \(name).pem tls/..\(name)/tls.crt
            cp -p \(name).pem.key tls/..\(name)/tls.key
            cd tls
            previous=$(readlink ..data || true)
            ln -s ..\(name) ..data_tmp
            mv -T ..data_tmp ..data
            ln -sf ..data/tls.crt ..data/tls.key .
            rm -rf "$previous"
            """
        try await run(script).checked()
    }
}
