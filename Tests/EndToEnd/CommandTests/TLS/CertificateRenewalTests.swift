import TestSupport
import Testing
import WeChatSimulator

/// A running node reloads its certificate files when they change, and raises an alarm if that fails.
///
/// These tests run in parallel because they mostly wait for the node to poll the files.
@Suite(.throttled) struct CertificateRenewalTests {
    // MARK: Renewal

    @Test func `swapping the data symlink renews the certificate without dropping connections`() async throws {
        try await TLSNode.with { node in
            let machine = node.machine
            let caller = try await machine.start("keep_alive_client.py \(machine.address)")
            try await caller.waitFor("before 200")

            try await node.makeCertificate("new")
            try await node.machine.mountCertificate("new")

            try await node.waitUntilServing("new")
            try await machine.run("touch renewed")
            try await caller.waitFor("after 200")
        }
    }

    @Test(arguments: ["sed -i 's/id: ops/id: other/; s/a-client-key/another-key/' a.yaml", "echo '[ {' >>a.yaml"])
    func `renewal ignores edits to the configuration file`(edit: String) async throws {
        try await TLSNode.with { node in
            try await node.machine.run(edit).checked()
            try await node.makeCertificate("new")
            try await node.machine.mountCertificate("new")

            try await node.waitUntilServing("new")
            #expect(try await node.read("/status").contains("everything is working"))
        }
    }

    @Test func `the public port renews its own certificate and closes on shutdown`() async throws {
        try await Machine.with { machine in
            for name in ["old", "new"] {
                _ = try await Certificate.make(in: machine.sandbox, as: name)
            }
            try await machine.mountCertificate("old")
            let publicAddress = "127.0.0.1:\(try machine.sandbox.port())"
            let yaml = """
                node:
                  listen: \(machine.address)
                  public: \(publicAddress)
                  public-tls: { certificate: tls/tls.crt, key: tls/tls.key }
                apps: [{ appid: \(appid), secret: { value: \(appSecret) } }]
                """
            try machine.sandbox.write(yaml, to: "a.yaml")
            let process = try await machine.start()
            try await machine.waitUntil("curl -s --cacert old.pem https://\(publicAddress)/livez", prints: "alive")

            try await machine.mountCertificate("new")

            try await machine.waitUntil("curl -s --cacert new.pem https://\(publicAddress)/livez", prints: "alive")
            process.send(.terminate)
            #expect(try await process.ended() == .exited(0))
        }
    }

    @Test func `a mismatched certificate and key raise an alarm until both are renewed`() async throws {
        try await TLSNode.with { node in
            try await node.makeCertificate("new")

            // certbot updates the two symlinks one at a time.
            try await node.machine.run("ln -sf ../new.pem tls/tls.crt").checked()
            try await node.waitUntil("/status", contains: "the private key does not match the certificate")
            #expect(try await node.isServing("old"))
            #expect(try await node.read("/metrics").contains(#"wxkeeper_alarms{kind="certificate-unusable"} 1"#))

            try await node.machine.run("ln -sf ../new.pem.key tls/tls.key").checked()
            try await node.waitUntilServing("new")
            try await node.waitUntil("/status", contains: "everything is working")
        }
    }

    @Test(arguments: [(-90, "has expired"), (1, "is not valid yet")])
    func `an out-of-date certificate does not replace a working one`(issuedInDays: Int, reason: String) async throws {
        try await TLSNode.with { node in
            let clock = try await node.machine.sandbox.compileLibrary("shift_clock.c")
            let openssl = "LD_PRELOAD=\(clock) CLOCK_OFFSET=\(issuedInDays * 86_400) openssl"
            let request = "req -x509 -key old.pem.key -subj /CN=new -days 30 -out new.pem"
            try await node.machine.run("\(openssl) \(request) && ln -sf ../new.pem tls/tls.crt").checked()

            try await node.waitUntil("/status", contains: "or one in its chain, \(reason)")
            #expect(try await node.isServing("old"))
        }
    }

    @Test(arguments: ["DNS:other.example", "DNS:127.0.0.1"])
    func `a certificate without the advertised host does not replace one that has it`(names: String) async throws {
        try await TLSNode.with(hasRedis: true) { node in
            _ = try await Certificate.make(for: names, in: node.machine.sandbox, as: "new")
            try await node.machine.mountCertificate("new")

            try await node.waitUntil("/status", contains: "the new certificate is not valid for 127.0.0.1")
            #expect(try await node.isServing("old"))
        }
    }

    @Test func `a file that hangs is reported and does not stop the next renewal`() async throws {
        try await TLSNode.with { node in
            try await node.machine.makeBlockingPipe("pipe")
            try await node.machine.run("ln -sf ../pipe tls/tls.crt").checked()
            try await node.waitUntil("/status", contains: "reading the files timed out")

            try await node.makeCertificate("new")
            try await node.machine.mountCertificate("new")
            try await node.waitUntilServing("new")

            node.process.send(.terminate)
            #expect(try await node.process.ended() == .exited(0))
        }
    }

    @Test func `the node watches the new certificate paths after a reload`() async throws {
        try await TLSNode.with { node in
            try await node.makeCertificate("other")
            let otherPaths = "s|tls/tls.crt|other.pem|; s|tls/tls.key|other.pem.key|"
            try await node.machine.run("sed -i '\(otherPaths)' a.yaml && wxkeeper reload --config a.yaml").checked()

            try await node.makeCertificate("new")
            try await node.machine.run("cp new.pem other.pem && cp new.pem.key other.pem.key").checked()

            try await node.waitUntilServing("new")
        }
    }

    @Test func `a reload fails and promises no retry if a certificate at a new path is rejected`() async throws {
        try await TLSNode.with(hasRedis: true) { node in
            _ = try await Certificate.make(for: "DNS:other.example", in: node.machine.sandbox, as: "other")
            let otherPaths = "s|tls/tls.crt|other.pem|; s|tls/tls.key|other.pem.key|"
            let reload = try await node.machine.run("sed -i '\(otherPaths)' a.yaml && wxkeeper reload --config a.yaml")

            try #require(reload.terminationStatus == .exited(1))
            #expect(reload.errors.contains("still using its previous certificates"))
            #expect(!reload.errors.contains("retries"))
            #expect(try await node.isServing("old"))
            try await node.waitUntil("/status", contains: "reload-failed")
        }
    }

    // MARK: Expiry

    @Test func `an alarm is raised fourteen days before expiry and clears on renewal`() async throws {
        try await TLSNode.with(daysLeft: 14) { node in
            let message = "the certificate in node.tls on node a expires in 1"
            try await node.waitUntil("/status", contains: message)
            try await node.webhook.waitFor(message)
            #expect(try await node.read("/metrics").contains(#"wxkeeper_alarms{kind="certificate-expiring"} 1"#))

            try await node.makeCertificate("new", daysLeft: 15)
            try await node.machine.mountCertificate("new")

            try await node.waitUntil("/status", contains: "everything is working")
        }
    }

    @Test func `an expired certificate in the chain is critical`() async throws {
        try await TLSNode.with { node in
            node.process.send(.terminate)
            try await node.process.ended()
            _ = try await Certificate.make(in: node.machine.sandbox, as: "issuer", isExpired: true)
            try await node.machine.run("cat issuer.pem >>tls/tls.crt").checked()
            try await node.machine.start()

            let message = "the certificate in node.tls on node a has expired"
            try await node.waitUntil("/status", contains: message)
            #expect(try await node.read("/status").contains(#""level":"critical""#))
            try await node.webhook.waitFor(message)
        }
    }

    // MARK: Redis

    @Test(arguments: ["SSL_CERT_FILE=tls.pem", "SSL_CERT_FILE=missing SSL_CERT_DIR=missing:authorities"])
    func `Redis TLS uses the OpenSSL environment variables if no CA is configured`(variables: String) async throws {
        try await Machine.with { machine in
            let certificate = try await Certificate.make(in: machine.sandbox)
            try await machine.run("mkdir authorities && cp tls.pem authorities && openssl rehash authorities").checked()
            let tlsPort = try machine.sandbox.port()
            _ = try await RedisServer(
                settings: certificate.redisSettings(tlsPort: tlsPort),
                in: machine.sandbox
            )
            try machine.configure(
                "cluster: { redis: 'rediss://127.0.0.1:\(tlsPort)', secret: { value: the-secret-of-this-cluster } }"
            )

            let check = "wxkeeper check --live --config a.yaml"
            #expect(
                try await machine.run("env -u SSL_CERT_FILE -u SSL_CERT_DIR \(check)").terminationStatus != .exited(0)
            )
            #expect(try await machine.run("\(variables) \(check)").terminationStatus == .exited(0))
        }
    }

    @Test func `an expiring Redis certificate raises an alarm on every node until it is renewed`() async throws {
        try await Machine.with { machine in
            // Each certificate is self-signed, and both Redis and the nodes use it.
            let old = try await Certificate.make(in: machine.sandbox, as: "old", days: 3)
            let new = try await Certificate.make(in: machine.sandbox, as: "new")
            let tlsPort = try machine.sandbox.port()
            let redis = try await RedisServer(
                settings: [
                    "tls-port \(tlsPort)",
                    "tls-cert-file \(old.path)",
                    "tls-key-file \(old.keyPath)",
                    "tls-ca-cert-file \(old.path)",
                ],
                in: machine.sandbox
            )
            try await machine.mountCertificate("old")
            let cluster = """
                cluster:
                  redis: rediss://127.0.0.1:\(tlsPort)
                  redis-tls: { ca: tls/tls.crt, certificate: tls/tls.crt, key: tls/tls.key }
                  secret: { value: the-secret-of-this-cluster }

                """
            try machine.configure(cluster + observerSection)
            try await machine.serve()
            let otherPort = try machine.sandbox.port()
            let otherNode = "WXKEEPER_NODE_ID=b WXKEEPER_STATE=state-b WXKEEPER_LISTEN=127.0.0.1:\(otherPort)"
            try await machine.serve("\(otherNode) wxkeeper serve --config a.yaml", on: otherPort)
            let status = "WXKEEPER_KEY=\(clientKey) wxkeeper status"

            try await machine.waitUntil(status, prints: "cluster.redis-tls on node b expires in")

            try await machine.mountCertificate("new")
            let reply = try await redis.run(
                "CONFIG",
                "SET",
                "tls-cert-file",
                new.path,
                "tls-key-file",
                new.keyPath,
                "tls-ca-cert-file",
                new.path
            )
            try #require(reply == "OK")
            let killedCount = try await redis.run("CLIENT", "KILL", "TYPE", "normal")
            try #require(killedCount != "0")

            try await machine.waitUntil(status, prints: "everything is working")
        }
    }
}
