import TestSupport
import Testing

/// The executable completes TLS handshakes with common clients, and rejects a weak server certificate.
@Suite(.serialized) struct HandshakeTests {
    /// Sends its ClientHello in two records, 50 ms apart, and prints the negotiated version.
    private static let splittingClient = """
        import socket, ssl, sys, time

        incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        tls = ssl.create_default_context(cafile="pem").wrap_bio(incoming, outgoing, server_hostname="127.0.0.1")
        connection = socket.create_connection(("127.0.0.1", int(sys.argv[1])), timeout=20)

        def is_finished():
            try:
                tls.do_handshake()
                return True
            except ssl.SSLWantReadError:
                return False

        is_finished()
        record = outgoing.read()
        type_and_version, hello = record[:3], record[5:]
        for part in (hello[:40], hello[40:]):
            connection.sendall(type_and_version + len(part).to_bytes(2, "big") + part)
            time.sleep(0.05)

        while not is_finished():
            incoming.write(connection.recv(65536) or sys.exit("the server closed the connection"))
        print(tls.version())
        """

    @Test func `a ClientHello split across two records is accepted`() async throws {
        try await Machine.with { machine in
            try await machine.configureTLS(key: "rsa:2048")
            try await machine.start().waitFor("code=listening")
            try machine.sandbox.write(Self.splittingClient, to: "client.py")

            let client = try await machine.run("python3 client.py \(machine.port)")

            #expect(client.output.contains("TLSv1.3"))
        }
    }

    @Test(arguments: ["rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-256", "ec -pkeyopt ec_paramgen_curve:P-384"])
    func `common key types work with TLS 1.2 and TLS 1.3`(key: String) async throws {
        try await Machine.with { machine in
            try await machine.configureTLS(key: key)
            try await machine.start().waitFor("code=listening")

            for version in ["--tls-max 1.2", "--tlsv1.3"] {
                let request = "curl -sSf --cacert pem \(version) https://\(machine.address)/livez"
                let ending = try await machine.run("OPENSSL_CONF=/dev/null \(request)").terminationStatus
                #expect(ending == .exited(0), "\(version)")
            }
        }
    }

    @Test func `a short key is rejected`() async throws {
        try await Machine.with { machine in
            try await machine.configureTLS(key: "rsa:1024")

            let check = try await machine.run("wxkeeper check --config a.yaml")

            #expect(check.terminationStatus == .exited(78))
            #expect(check.errors.contains("a weak key or signature"))
        }
    }

    @Test func `a SHA-1 signature is rejected`() async throws {
        try await Machine.with { machine in
            try await machine.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -keyout ca.key -out ca.pem")
                .checked()
            try await machine.configureTLS(key: "rsa:2048", signing: "-sha1 -CA ca.pem -CAkey ca.key")

            let check = try await machine.run("wxkeeper check --config a.yaml")

            #expect(check.terminationStatus == .exited(78))
            #expect(check.errors.contains("a weak key or signature"))
        }
    }
}
