import Glibc
import TestSupport
import Testing

/// A node that runs as a user of its own, as it does under systemd.
@Suite(.serialized, .enabled(if: getuid() == 0)) struct ServiceUserTests {
    private let asService = "setpriv --reuid 61001 --regid 61001 --clear-groups"
    private let asStranger = "setpriv --reuid 61002 --regid 61002 --clear-groups"
    private let reload = "./wxkeeper reload --config a.yaml"
    private let check = "./wxkeeper check --config a.yaml"
    /// The name of the socket of a.yaml, without its random end.
    private let socketPrefix = #"wxkeeper/$(printf %s "$PWD/a.yaml" | sha256sum | cut -c1-24)/"#

    /// Gives the home folder to the service, with a secret in the file `key`.
    private func prepare(_ machine: Machine) async throws {
        try machine.configure("clients: [{ id: ops, key: { file: key }, apps: all }]")
        try machine.sandbox.write(clientKey, to: "key")
        // The build folder may be closed to other users.
        try await machine.run("cp $(command -v wxkeeper) . && chown 61001 . a.yaml key && chmod 755 .").checked()
    }

    @discardableResult
    private func serve(_ machine: Machine) async throws -> Child {
        try await prepare(machine)
        return try await machine.serve("\(asService) ./wxkeeper serve --config a.yaml")
    }

    @Test func aSecretThatOnlyRootCanReadFailsCheckAndReload() async throws {
        try await Machine.with { machine in
            try await serve(machine)
            try await machine.run("chown root key && chmod 400 key").checked()

            for command in [check, reload, "\(asService) \(reload)"] {
                let result = try await machine.run(command)
                #expect(result.ending == .exited(78), "\(command)")
                #expect(result.errors.contains("a.yaml:4: clients[0].key.file"), "\(command)")
            }

            try await machine.run("chown 61001 key && \(check) && \(reload) && \(asService) \(reload)").checked()
        }
    }

    @Test func aConfigurationThatOnlyRootCanReadFailsTheReload() async throws {
        try await Machine.with { machine in
            try await serve(machine)
            for command in [reload, "\(asService) \(reload)"] {
                let result = try await machine.run("chown root a.yaml && \(command)")
                #expect(result.ending == .exited(78), "\(command)")
                #expect(result.errors.contains("Permission denied"), "\(command)")
            }
        }
    }

    @Test func withoutANodeCheckWarnsOfWhatTheFilesOwnerCannotOpen() async throws {
        try await Machine.with { machine in
            try await prepare(machine)

            let result = try await machine.run("chown root key && mkdir state && WXKEEPER_STATE=state \(check)")
            #expect(result.ending == .exited(0))
            #expect(result.errors.contains("chown 61001 ./key"))
            #expect(result.errors.contains("cannot write there"))
        }
    }

    @Test func theAdviceForAPublicSecretNamesItsOwnerFirst() async throws {
        try await Machine.with { machine in
            try await prepare(machine)

            let result = try await machine.run("chmod 644 key && \(check)")

            #expect(result.errors.contains(/chown .* then chmod 400/))
        }
    }

    @Test func anotherUserCannotReloadEvenWithAProgramOfItsOwn() async throws {
        try await Machine.with { machine in
            let node = try await serve(machine)
            let result = try await machine.run("\(asStranger) \(reload)")
            #expect(result.ending == .exited(1))
            #expect(result.errors.contains("the node runs as 61001"))

            let script = """
                import socket, sys
                words = open("/proc/net/unix").read().split()
                name = next(word for word in words if word.startswith("@" + sys.argv[1]))
                node = socket.socket(socket.AF_UNIX)
                node.connect("\\0" + name[1:])
                try:
                    node.send(b"en")
                    node.shutdown(socket.SHUT_WR)
                    print(node.recv(99).decode(), end="")
                except OSError:
                    pass
                """
            let ask = "/usr/bin/python3 -c '\(script)' \(socketPrefix)"
            #expect(try await machine.run("\(asStranger) \(ask)").checked() == "")
            #expect(!node.output.contains("code=reloaded"))
            #expect(try await machine.run("\(asService) \(ask)").checked().contains("applied"))
        }
    }

    @Test func anotherUserCannotPoseAsTheNode() async throws {
        try await Machine.with { machine in
            let node = try await serve(machine)
            let script = """
                import socket, sys
                server = socket.socket(socket.AF_UNIX)
                server.bind("\\0" + sys.argv[1] + "0")
                server.listen()
                print("bound")
                while True:
                    with server.accept()[0] as connection:
                        if connection.recv(9): connection.send(b'{"applied":{"summary":"forged","warnings":[]}}')
                """
            try machine.sandbox.write(script, to: "impostor.py")
            try await machine.run("chmod 644 impostor.py").checked()
            try await machine.start("\(asStranger) /usr/bin/python3 -u impostor.py \(socketPrefix)").waitFor("bound")

            for command in [reload, "\(asService) \(reload)"] {
                #expect(try await machine.run(command).checked() == "reloaded the configuration; apps: 1, clients: 1\n")
            }

            await node.kill()
            #expect(try await machine.run(reload).ending == .exited(69))
        }
    }
}
