import Glibc
import TestSupport
import Testing
import WeChatSimulator

@Suite(.serialized) struct ReloadTests {
    let reload = "wxkeeper reload --config a.yaml"

    @Test func reloadHasTakenEffectWhenItReturnsAndNamesWhatHasNot() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.serve()
            try machine.configure(drain: "1s", clientSection)
            let result = try await machine.run("\(reload) && WXKEEPER_KEY=\(clientKey) wxkeeper token")
            #expect(result.ending == .exited(0))
            #expect(result.output.hasPrefix("reloaded the configuration; apps: 1, clients: 1"))
            #expect(result.errors.contains("the changes in node are not applied yet"))
        }
    }

    @Test func everyKindOfBrokenFileGetsTheNodesOwnVerdict() async throws {
        try await Machine.with { machine in
            try machine.configure(clientSection)
            try await machine.serve()
            let cases = [
                ("sed -i 's/apps: all/apps: al/; s/name:/nmae:/' a.yaml", ["a.yaml:3", "a.yaml:4"]),
                ("echo '[ {' >a.yaml", ["a.yaml:"]),
                ("sed -i /^clients/d a.yaml", ["has no clients"]),
                ("rm a.yaml", ["No such file"]),
                ("echo 'alarms：{}' >>a.yaml; export LANG=zh_CN.UTF-8", ["全角", "继续使用原配置"]),
            ]
            for (damage, words) in cases {
                try machine.configure(clientSection)
                let result = try await machine.run("\(damage); \(reload)")
                #expect(result.ending == .exited(78), "\(damage)")
                #expect(words.allSatisfy(result.errors.contains), "\(damage): \(result.errors)")
            }
            try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper token").checked()
        }
    }

    @Test func theCallerNeedsNoneOfTheNodesVariables() async throws {
        try await Machine.with { machine in
            try machine.configure("clients: [{ id: ops, key: { env: OPS }, apps: all }]")
            try await machine.serve("OPS=\(clientKey) wxkeeper serve --config a.yaml")
            #expect(try await machine.run(reload).ending == .exited(0))
        }
    }

    @Test func onlyTheNodeOfThisFileIsFoundHoweverThePathIsSpelled() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.run("mkdir 1 2 && cp -p a.yaml 1 && cp -p a.yaml 2 && ln -s 1 now").checked()
            let node = try await machine.serve("wxkeeper serve --config now/a.yaml")
            for path in ["now/a.yaml", "$HOME/1/a.yaml", "./2/../now/a.yaml"] {
                #expect(try await machine.run("wxkeeper reload --config \(path)").ending == .exited(0), "\(path)")
            }
            #expect(try await machine.run(reload).ending == .exited(69))
            let moved = "ln -sfn 2 now && wxkeeper reload --config now/a.yaml"
            #expect(try await machine.run(moved).ending == .exited(0))
            await node.kill()
            #expect(try await machine.run(moved).ending == .exited(69))
        }
    }

    @Test func aNodeWithoutAFileIsFoundByItsAddress() async throws {
        try await Machine.with { machine in
            let listen = "WXKEEPER_LISTEN=\(machine.address)"
            try await machine.serve("WXKEEPER_APPID=\(appid) WXKEEPER_APPSECRET=\(appSecret) \(listen) wxkeeper serve")
            #expect(try await machine.run("\(listen) wxkeeper reload").ending == .exited(0))
            #expect(try await machine.run("WXKEEPER_LISTEN=127.0.0.1:1 wxkeeper reload").ending == .exited(69))
        }
    }

    @Test(.enabled(if: isLongRun)) func aFileThatHangsFailsTheReloadButNotTheNextOne() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.serve()
            let result = try await machine.run("mv a.yaml good && mkfifo a.yaml && exec 3<>a.yaml && \(reload)")
            #expect(result.errors.contains("took more than 30 s"))
            #expect(try await machine.run("mv good a.yaml && \(reload)").ending == .exited(0))
        }
    }
}

/// A node that runs as a user of its own, as it does under systemd.
@Suite(.serialized, .enabled(if: getuid() == 0)) struct ServiceUserTests {
    let service = "setpriv --reuid 61001 --regid 61001 --clear-groups"
    let stranger = "setpriv --reuid 61002 --regid 61002 --clear-groups"
    let reload = "./wxkeeper reload --config a.yaml"
    let check = "./wxkeeper check --config a.yaml"
    /// The name of the socket of a.yaml, without its random end.
    let socketPrefix = #"wxkeeper/$(printf %s "$PWD/a.yaml" | sha256sum | cut -c1-24)/"#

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
        return try await machine.serve("\(service) ./wxkeeper serve --config a.yaml")
    }

    @Test func aSecretThatOnlyRootCanReadFailsCheckAndReload() async throws {
        try await Machine.with { machine in
            try await serve(machine)
            try await machine.run("chown root key && chmod 400 key").checked()
            for command in [check, reload, "\(service) \(reload)"] {
                let result = try await machine.run(command)
                #expect(result.ending == .exited(78), "\(command)")
                #expect(result.errors.contains("a.yaml:4: clients[0].key.file"), "\(command)")
            }
            try await machine.run("chown 61001 key && \(check) && \(reload) && \(service) \(reload)").checked()
        }
    }

    @Test func aConfigurationThatOnlyRootCanReadFailsTheReload() async throws {
        try await Machine.with { machine in
            try await serve(machine)
            for command in [reload, "\(service) \(reload)"] {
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
            #expect(try await machine.run("chmod 644 key && \(check)").errors.contains(/chown .* then chmod 400/))
        }
    }

    @Test func anotherUserCannotReloadEvenWithAProgramOfItsOwn() async throws {
        try await Machine.with { machine in
            let node = try await serve(machine)
            let result = try await machine.run("\(stranger) \(reload)")
            #expect(result.ending == .exited(1))
            #expect(result.errors.contains("the node runs as 61001"))

            let script = """
                import socket, sys
                name = next(w for w in open("/proc/net/unix").read().split() if w.startswith("@" + sys.argv[1]))
                s = socket.socket(socket.AF_UNIX); s.connect("\\0" + name[1:])
                try: s.send(b"en"); s.shutdown(socket.SHUT_WR); print(s.recv(99).decode(), end="")
                except OSError: pass
                """
            let ask = "/usr/bin/python3 -c '\(script)' \(socketPrefix)"
            #expect(try await machine.run("\(stranger) \(ask)").checked() == "")
            #expect(!node.output.contains("code=reloaded"))
            #expect(try await machine.run("\(service) \(ask)").checked().contains("applied"))
        }
    }

    @Test func anotherUserCannotPoseAsTheNode() async throws {
        try await Machine.with { machine in
            let node = try await serve(machine)
            let script = """
                import socket, sys
                s = socket.socket(socket.AF_UNIX); s.bind("\\0" + sys.argv[1] + "0"); s.listen(); print("bound")
                while True:
                    with s.accept()[0] as c:
                        if c.recv(9): c.send(b'{"applied":{"summary":"forged","warnings":[]}}')
                """
            try await machine.start(
                "\(stranger) /usr/bin/python3 -uc \"$(cat <<'END'\n\(script)\nEND\n)\" \(socketPrefix)"
            )
            .waitFor("bound")
            for command in [reload, "\(service) \(reload)"] {
                #expect(try await machine.run(command).checked() == "reloaded the configuration; apps: 1, clients: 1\n")
            }
            await node.kill()
            #expect(try await machine.run(reload).ending == .exited(69))
        }
    }
}
