import TestSupport
import Testing

@Suite(.throttled, .serialized) struct ReloadTests {
    private let reload = "wxkeeper reload --config a.yaml"

    @Test func `a reload applies changes before it returns, and lists those that need a restart`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.serve()

            try machine.configure(drain: "1s", clientSection)
            let result = try await machine.run("\(reload) && WXKEEPER_KEY=\(clientKey) wxkeeper token")

            #expect(result.terminationStatus == .exited(0))
            #expect(result.output.hasPrefix("reloaded the configuration; apps: 1, clients: 1"))
            #expect(result.errors.contains("the changes to node have not taken effect yet"))
        }
    }

    @Test(arguments: [
        ("sed -i 's/apps: all/apps: al/; s/name:/nmae:/' a.yaml", ["a.yaml:3", "a.yaml:4"]),
        ("echo '[ {' >a.yaml", ["a.yaml:", "still using its previous configuration"]),
        ("sed -i /^clients/d a.yaml", ["has no clients"]),
        ("rm a.yaml", ["No such file"]),
        ("echo 'alarms：{}' >>a.yaml; export LANG=zh_CN.UTF-8", ["全角", "继续使用原配置"]),
    ])
    func `an invalid file is reported and changes nothing`(edit: String, phrases: [String]) async throws {
        try await Machine.with { machine in
            try machine.configure(clientSection)
            try await machine.serve()

            let result = try await machine.run("\(edit); \(reload)")

            #expect(result.terminationStatus == .exited(78))
            for phrase in phrases {
                #expect(result.errors.contains(phrase))
            }
            try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper token").checked()
        }
    }

    @Test func `a reload does not need the node's environment`() async throws {
        try await Machine.with { machine in
            try machine.configure("clients: [{ id: ops, key: { env: OPS }, apps: all }]")
            try await machine.serve("OPS=\(clientKey) wxkeeper serve --config a.yaml")

            #expect(try await machine.run(reload).terminationStatus == .exited(0))
        }
    }

    @Test func `a reload finds the node by any path to its configuration file`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.run("mkdir 1 2 && cp -p a.yaml 1 && cp -p a.yaml 2 && ln -s 1 now").checked()
            let node = try await machine.serve("wxkeeper serve --config now/a.yaml")

            for path in ["now/a.yaml", "$HOME/1/a.yaml", "./2/../now/a.yaml"] {
                #expect(
                    try await machine.run("wxkeeper reload --config \(path)").terminationStatus == .exited(0),
                    "\(path)"
                )
            }
            #expect(try await machine.run(reload).terminationStatus == .exited(69))

            let relinkAndReload = "ln -sfn 2 now && wxkeeper reload --config now/a.yaml"
            #expect(try await machine.run(relinkAndReload).terminationStatus == .exited(0))

            await node.kill()
            #expect(try await machine.run(relinkAndReload).terminationStatus == .exited(69))
        }
    }

    @Test func `a node without a file is found by its state directory`() async throws {
        try await Machine.with { machine in
            let app = "WXKEEPER_APPID=\(appid) WXKEEPER_APPSECRET=\(appSecret)"
            try await machine.serve("\(app) WXKEEPER_LISTEN=\(machine.address) WXKEEPER_STATE=a wxkeeper serve")

            #expect(try await machine.run("WXKEEPER_STATE=a wxkeeper reload").terminationStatus == .exited(0))
            #expect(try await machine.run("WXKEEPER_STATE=b wxkeeper reload").terminationStatus == .exited(69))
        }
    }

    @Test func `the socket is private and still works after a crash`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.run("sed -i 's/id: a,/id: a, state: here,/' a.yaml").checked()
            try await machine.serve().kill()

            try await machine.serve("sh -c 'umask 0 && exec wxkeeper serve --config a.yaml'")

            #expect(try await machine.run("stat -c %a here/reload.sock").output == "600\n")
            #expect(try await machine.run(reload).terminationStatus == .exited(0))
        }
    }

    @Test func `a broken file is reported even if its node cannot be found`() async throws {
        try await Machine.with { machine in
            let result = try await machine.run("echo '[ {' >a.yaml; \(reload)")

            #expect(result.terminationStatus == .exited(78))
            #expect(result.errors.contains("a.yaml:"))
        }
    }

    @Test(.enabled(if: isLongRun, "needs --long"))
    func `a reload that hangs on a file fails without blocking the next one`() async throws {
        try await Machine.with { machine in
            try machine.configure("clients: [{ id: ops, key: { file: key }, apps: all }]")
            try machine.sandbox.write(clientKey, to: "key")
            try await machine.serve()

            let result = try await machine.run("mv key good && mkfifo key && exec 3<>key && \(reload)")
            #expect(result.errors.contains("took more than 30 s"))

            #expect(try await machine.run("mv good key && \(reload)").terminationStatus == .exited(0))
        }
    }
}
