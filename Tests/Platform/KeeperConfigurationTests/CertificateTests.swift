import Certificates
import FoundationEssentials
import KeeperConfiguration
import TestSupport
import Testing

@Suite(.throttled) struct CertificateTests {
    /// A directory with a CA certificate, `ca.pem`, and a certificate that it issued, `leaf.pem`.
    private struct Files {
        let sandbox: Sandbox
        let authority: Certificate
        let leaf: Certificate

        var folder: String { sandbox.path }
    }

    private func withFiles(_ body: (Files) async throws -> Void) async throws {
        try await Sandbox.with { sandbox in
            let authority = try await Certificate.make(in: sandbox, as: "ca")
            let leaf = try await Certificate.make(in: sandbox, as: "leaf", by: authority)
            try await body(Files(sandbox: sandbox, authority: authority, leaf: leaf))
        }
    }

    /// Returns a `node` section that serves `NAME.pem`, plus any extra YAML settings.
    private func node(serving name: String, key: String = "leaf", _ keys: String = "") -> String {
        "node: { tls: { certificate: \(name).pem, key: \(key).pem.key }, \(keys) }\n"
    }

    /// A `cluster` section that uses `NAME.pem` as both the CA and the client certificate for Redis.
    private func secureCluster(certificate name: String) -> String {
        let files = "{ ca: \(name).pem, certificate: \(name).pem, key: \(name).pem.key }"
        return "cluster: { redis: 'rediss://localhost', secret: { env: S }, redis-tls: \(files) }\n"
    }

    @Test func `a certificate without its chain produces a warning`() async throws {
        try await withFiles { files in
            let configuration = try read(node(serving: "leaf"), in: files.folder)

            expectOne(configuration.warnings, containing: "chain is missing")
        }
    }

    @Test(arguments: [Array("\u{FEFF}".utf8), Array("friendlyName: ".utf8) + [0xD6, 0xD0, 0x0A]])
    func `a byte order mark or a comment in GBK may precede each certificate`(prefix: [UInt8]) async throws {
        try await withFiles { files in
            let blocks = try [files.leaf, files.authority].map { try prefix + Array(readFile($0.path).utf8) }
            try Data(blocks.joined()).write(to: URL(filePath: files.folder + "/joined.pem"))

            let configuration = try read(node(serving: "joined"), in: files.folder)

            #expect(configuration.node.tls?.chain.count == 2)
        }
    }

    @Test func `certificates that were joined without a line break are reported as malformed`() async throws {
        try await withFiles { files in
            let text = try readFile(files.leaf.path).dropLast() + readFile(files.authority.path)
            try files.sandbox.write(String(text), to: "joined.pem")

            expectOne(errors(node(serving: "joined"), in: files.folder), containing: "on a line of its own")
        }
    }

    @Test func `a certificate with its chain is accepted`() async throws {
        try await withFiles { files in
            let chain = try readFile(files.leaf.path) + readFile(files.authority.path)
            _ = try files.sandbox.write(chain, to: "full.pem")

            let configuration = try read(node(serving: "full"), in: files.folder)

            #expect(configuration.warnings.isEmpty)
        }
    }

    @Test func `a certificate issued by peers-ca needs no chain`() async throws {
        try await withFiles { files in
            let configuration = try read(node(serving: "leaf", "peers-ca: ca.pem"), in: files.folder)

            #expect(configuration.warnings.isEmpty)
        }
    }

    @Test func `a certificate that expires soon produces a warning`() async throws {
        try await withFiles { files in
            _ = try await Certificate.make(in: files.sandbox, as: "old", days: 3)

            let configuration = try read(node(serving: "old", key: "old"), in: files.folder)

            expectOne(configuration.warnings, containing: "Renew it")
        }
    }

    @Test func `a key that does not match the certificate is an error`() async throws {
        try await withFiles { files in
            expectOne(errors(node(serving: "ca", key: "leaf"), in: files.folder), containing: "key does not match")
        }
    }

    @Test func `a truncated chain is an error`() async throws {
        try await withFiles { files in
            let chain = try readFile(files.leaf.path) + readFile(files.authority.path)
            _ = try files.sandbox.write(String(chain.dropLast(40)), to: "cut.pem")

            expectOne(errors(node(serving: "cut"), in: files.folder), containing: "complete PEM blocks")
        }
    }

    @Test func `a password-protected key is an error`() async throws {
        try await withFiles { files in
            let lockedKey = "\(files.folder)/locked.pem.key"
            let arguments = ["pkey", "-in", files.leaf.keyPath, "-aes128", "-passout", "pass:1234", "-out", lockedKey]
            try await ProcessResult(running: "openssl", arguments).checked()

            expectOne(errors(node(serving: "leaf", key: "locked"), in: files.folder), containing: "an unencrypted")
        }
    }

    @Test func `a relative path is resolved against the configuration directory`() async throws {
        try await withFiles { files in
            let configuration = try read("wechat: { ca: ca.pem }", in: files.folder)

            #expect(configuration.wechat.ca == files.authority.path)
        }
    }

    @Test func `a private key is never printed`() async throws {
        try await withFiles { files in
            let keyLine = try readFile(files.leaf.keyPath).split(separator: "\n")[1]
            let settings = try read(node(serving: "leaf"), in: files.folder).node

            var printed = String(reflecting: settings)
            dump(settings, to: &printed)

            #expect(printed.contains(files.leaf.keyPath))
            #expect(!printed.contains(keyLine))
        }
    }

    @Test func `symlinks in certificate paths are not resolved`() async throws {
        try await withFiles { files in
            let link = "\(files.folder)/link.pem"
            try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: files.leaf.path)
            let yaml = node(serving: "link") + secureCluster(certificate: "ca")

            let configuration = try read(yaml, in: files.folder)

            #expect(configuration.node.tls?.files.certificate == link)
            #expect(configuration.cluster?.redisCA == files.authority.path)
        }
    }

    @Test func `certificates are replaced without a restart`() async throws {
        try await withFiles { files in
            let before = try read(node(serving: "ca", key: "ca") + secureCluster(certificate: "ca"), in: files.folder)
            let after = try read(node(serving: "leaf") + secureCluster(certificate: "leaf"), in: files.folder)

            #expect(before.sectionsNeedingRestart(for: after).isEmpty)
        }
    }

    @Test func `turning TLS on for Redis needs a restart`() throws {
        let before = try read(cluster("redis://h"))
        let after = try read(cluster("rediss://h"))

        #expect(before.sectionsNeedingRestart(for: after) == ["cluster"])
    }
}
