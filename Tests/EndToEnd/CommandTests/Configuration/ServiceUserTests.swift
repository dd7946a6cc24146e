import Glibc
import TestSupport
import Testing

/// Tests a node that runs as a dedicated user, as it does under systemd.
@Suite(.throttled, .serialized, .enabled(if: getuid() == 0, "needs root")) struct ServiceUserTests {
    private let asService = "setpriv --reuid 61001 --regid 61001 --clear-groups"
    private let asOtherUser = "setpriv --reuid 61002 --regid 61002 --clear-groups"
    private let reload = "./wxkeeper reload --config a.yaml"
    private let check = "./wxkeeper check --config a.yaml"

    /// Writes a secret to the file `key`, and makes the service user the owner of the home directory.
    private func prepare(_ machine: Machine) async throws {
        try machine.configure("clients: [{ id: ops, key: { file: key }, apps: all }]")
        try machine.sandbox.write(clientKey, to: "key")
        // Other users may not have access to the build directory.
        try await machine.run("cp $(command -v wxkeeper) . && chown 61001 . a.yaml key && chmod 755 .").checked()
    }

    @discardableResult
    private func serve(_ machine: Machine) async throws -> ChildProcess {
        try await prepare(machine)
        return try await machine.serve("\(asService) ./wxkeeper serve --config a.yaml")
    }

    @Test func `a secret that only root can read fails both a check and a reload`() async throws {
        try await Machine.with { machine in
            try await serve(machine)
            try await machine.run("chown root key && chmod 400 key").checked()

            for command in ["\(asService) \(check)", reload, "\(asService) \(reload)"] {
                let result = try await machine.run(command)
                #expect(result.terminationStatus == .exited(78), "\(command)")
                #expect(result.errors.contains("a.yaml:4: clients[0].key.file"), "\(command)")
            }

            try await machine.run("chown 61001 key && \(asService) \(check) && \(reload) && \(asService) \(reload)")
                .checked()
        }
    }

    @Test func `a configuration that only root can read fails the reload`() async throws {
        try await Machine.with { machine in
            try await serve(machine)
            for command in [reload, "\(asService) \(reload)"] {
                let result = try await machine.run("chown root a.yaml && \(command)")
                #expect(result.terminationStatus == .exited(78), "\(command)")
                #expect(result.errors.contains("Permission denied"), "\(command)")
            }
        }
    }

    @Test func `the check command suggests chown and then chmod for a world-readable secret`() async throws {
        try await Machine.with { machine in
            try await prepare(machine)

            let result = try await machine.run("chmod 644 key && \(check)")

            #expect(result.errors.contains(/chown .* then chmod 400/))
        }
    }

    /// That user could swap a temporary directory for a link, and so make root write anywhere.
    @Test(arguments: ["61001", "root"])
    func `a check as root writes nothing in or below the service's directory`(owner: String) async throws {
        try await Machine.with { machine in
            try await prepare(machine)
            try await machine.run("mkdir state && chown \(owner) state && touch --date @1 state").checked()

            try await machine.run("WXKEEPER_STATE=state \(check)").checked()

            #expect(try await machine.run("stat --printf %Y state").output == "1")
        }
    }

    @Test(arguments: ["registry", "secret"])
    func `a state file that belongs to root is not blamed on the cluster's secret`(name: String) async throws {
        try await Machine.with { machine in
            try await prepare(machine)
            try await machine.run("mkdir state && echo encrypted >state/registry && chown -R 61001 state").checked()
            try await machine.run("install --mode 600 key state/\(name)").checked()

            for command in [check, "./wxkeeper serve --config a.yaml"] {
                let result = try await machine.run("WXKEEPER_STATE=state \(asService) \(command)")
                #expect(result.errors.contains("chown"), "\(command)")
                #expect(!result.errors.contains("cluster.secret"), "\(command)")
            }
        }
    }

    /// The directory may hold the revocation of a key that is still in the configuration file.
    @Test func `a cluster node does not start if it cannot enter its state directory`() async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(in: machine.sandbox)
            try await prepare(machine)
            try machine.configure("clients: [{ id: ops, key: { file: key }, apps: all }]\n" + clusterSection(redis))
            try await machine.run("chown 61001 a.yaml && mkdir --mode 700 state").checked()

            for command in [check, "./wxkeeper serve --config a.yaml"] {
                let result = try await machine.run("WXKEEPER_STATE=state \(asService) \(command)")
                try #require(result.terminationStatus == .exited(78), "\(command)")
                #expect(result.errors.contains("state/registry: Permission denied"), "\(command)")
            }
        }
    }

    @Test func `another user cannot reload even if the directories are world-readable`() async throws {
        try await Machine.with { machine in
            let node = try await serve(machine)
            try await machine.run("chmod 644 a.yaml && find .local -type d -exec chmod 755 {} +").checked()

            let result = try await machine.run("\(asOtherUser) \(reload)")

            #expect(result.terminationStatus == .exited(1))
            #expect(result.errors.contains("reload.sock: permission denied"))
            #expect(!node.output.contains("code=reloaded"))
        }
    }
}
