import Foundation
import KeeperConfiguration
import KeeperCore
import LocalCluster
import Testing

@testable import wxkeeper

/// `wxkeeper init`, from questions to a configuration that a node starts with.
@Suite struct InitCommandTests {
    private static let secret = "0123456789abcdef0123456789abcdef"

    /// Writes a first node into `folder`/a by options alone.
    private func first(in folder: Folder, _ more: [String] = []) async throws -> Finished {
        let file = try folder.write(Self.secret + "\n", to: "given")
        return try await Program.run(
            ["init", "\(folder.path)/a", "--appid", "wx1", "--secret-file", file, "--id", "a"] + more)
    }

    private func configuration(_ path: String) throws -> Configuration {
        try ConfigurationFile.load("\(path)/wxkeeper.yaml", environment: [:]).configuration
    }

    @Test func firstNode_CanStart_AndNobodyElseReadsItsFiles() async throws {
        try await Folder.with { folder in
            let end = try await first(in: folder, ["--listen", "10.0.0.11:2130"])
            #expect(end.status == ExitStatus.done.rawValue && end.errors.isEmpty)
            let path = "\(folder.path)/a"
            #expect(end.output.contains("wxkeeper serve --config \(path)/wxkeeper.yaml"))
            let check = try await Program.run(["check", "--config", "\(path)/wxkeeper.yaml"])
            #expect(check.status == ExitStatus.done.rawValue && check.errors.isEmpty)

            let configuration = try configuration(path)
            #expect(configuration.cluster?.name == "prod" && configuration.apps.map(\.secret) == [Secret(Self.secret)])
            #expect(configuration.clients.map(\.id) == ["shop", "admin"])
            let files = try FileManager.default.contentsOfDirectory(atPath: path)
            #expect(files.count == 5)
            for file in files {
                let mode = try FileManager.default.attributesOfItem(atPath: "\(path)/\(file)")[.posixPermissions]
                #expect(mode as? Int == 0o600, "\(file)")
                let text = try String(contentsOfFile: "\(path)/\(file)", encoding: .utf8)
                #expect(file == "wxkeeper.yaml" || !end.output.contains(text.dropLast()), "\(file)")
            }
        }
    }

    @Test func whatIsThere_IsNotOverwritten() async throws {
        try await Folder.with { folder in
            #expect(try await first(in: folder).status == ExitStatus.done.rawValue)
            let before = try configuration("\(folder.path)/a").cluster?.secret
            // Before anything is asked; and what unpacked archives have there is the program itself.
            for (place, reason) in [("a", "nothing is overwritten"), ("given", "given is a file")] {
                let end = try await Program.run(["init", "\(folder.path)/\(place)"])
                #expect(end.status == ExitStatus.usage.rawValue && end.errors.contains(reason), "\(end.errors)")
            }
            #expect(try configuration("\(folder.path)/a").cluster?.secret == before)
        }
    }

    @Test func furtherNode_HasTheSecretsOfTheFirst_AndAPlaceOfItsOwn() async throws {
        try await Folder.with { folder in
            _ = try await first(in: folder)
            let end = try await Program.run([
                "init", "\(folder.path)/b", "--join", "\(folder.path)/a", "--id", "b", "--listen", "127.0.0.1:2132",
            ])
            #expect(end.status == ExitStatus.done.rawValue && end.errors.isEmpty)
            let (a, b) = (try configuration("\(folder.path)/a"), try configuration("\(folder.path)/b"))
            #expect(a.cluster != nil && a.cluster == b.cluster)
            #expect(a.clients == b.clients && a.apps.map(\.secret) == b.apps.map(\.secret))
            #expect(b.node.id.rawValue == "b" && b.node.listen.port == 2132 && a.node.listen.port == 2130)
            #expect(!FileManager.default.fileExists(atPath: "\(folder.path)/b/admin.key"))
        }
    }

    @Test func singleNode_CannotBeJoined() async throws {
        try await Folder.with { folder in
            _ = try folder.write("node:\n  state: state\n")
            let end = try await Program.run(["init", "\(folder.path)/b", "--join", folder.path])
            #expect(end.status == ExitStatus.usage.rawValue && end.errors.contains("runs alone"))
        }
    }

    @Test func placesThatOthersDoNotReach_AreTold() async throws {
        try await Folder.with { folder in
            let alone = try await first(in: folder, ["--redis", "redis://10.0.0.5"])
            #expect(alone.status == ExitStatus.done.rawValue && alone.errors.contains("warning: node.advertise"))
            try FileManager.default.removeItem(atPath: "\(folder.path)/a")
            _ = try await first(in: folder)
            let second = try await Program.run([
                "init", "\(folder.path)/b", "--join", "\(folder.path)/a", "--id", "b", "--listen", "10.0.0.12:2130",
            ])
            #expect(second.status == ExitStatus.done.rawValue && second.errors.contains("warning: cluster.redis"))
            #expect(second.output.contains("remove it: it holds every secret"))
        }
    }

    /// The package leaves a folder of root and of the service's group.
    @Test(.enabled(if: getuid() == 0))
    func serviceHasWhatItReads_AndTheKeysOfClientsStayWithWhoMadeThem() async throws {
        try await Folder.with { folder in
            let (manager, path) = (FileManager.default, "\(folder.path)/a")
            try manager.createDirectory(atPath: path, withIntermediateDirectories: false)
            try manager.setAttributes([.groupOwnerAccountName: "daemon"], ofItemAtPath: path)
            let end = try await first(in: folder)
            #expect(end.output.contains("sudo -u daemon wxkeeper check --live --config \(path)/wxkeeper.yaml"))
            #expect(end.output.contains("sudo systemctl enable --now wxkeeper"))
            let owners = try ["wxkeeper.yaml", "appsecret", "shop.key", "admin.key"].map {
                try manager.attributesOfItem(atPath: "\(path)/\($0)")[.ownerAccountName] as? String
            }
            #expect(owners == ["daemon", "daemon", "root", "root"])
        }
    }

    /// The package brings one that says what to fill in.
    @Test func configurationThatNobodyHasFilledIn_IsSetAside() async throws {
        try await Folder.with { folder in
            try FileManager.default.createDirectory(atPath: "\(folder.path)/a", withIntermediateDirectories: false)
            let template = "cluster:\n  name: prod\n  redis:       # redis://…\n"
            try folder.write(template, to: "a/wxkeeper.yaml")
            let wrong = try await first(in: folder, ["--redis", "redis://h/x"])
            #expect(wrong.status == ExitStatus.configuration.rawValue && wrong.errors.contains("cluster.redis"))
            #expect(try String(contentsOfFile: "\(folder.path)/a/wxkeeper.yaml", encoding: .utf8) == template)
            let other = try folder.write("", to: "a/appsecret")
            #expect(try await first(in: folder).errors.contains("nothing is overwritten"))
            #expect(try String(contentsOfFile: "\(folder.path)/a/wxkeeper.yaml", encoding: .utf8) == template)
            try FileManager.default.removeItem(atPath: other)
            #expect(try await first(in: folder).status == ExitStatus.done.rawValue)
            #expect(try String(contentsOfFile: "\(folder.path)/a/wxkeeper.yaml.example", encoding: .utf8) == template)
        }
    }

    @Test(arguments: [
        ([], "no terminal to ask on; say it with --appid"),
        (["--appid", "wx1"], "--secret-file"),
        (["--redis", "redis://keeper:password@h"], "every user of this machine can read a password there"),
        (["--join", "/none", "--appid", "wx1"], "with --join"),
        (["--join", "/none"], "there is no wxkeeper.yaml in it"),
    ])
    func commandLineThatWillNotDo_IsRefusedWithItsReason(arguments: [String], reason: String) async throws {
        try await Folder.with { folder in
            let end = try await Program.run(["init", "\(folder.path)/a"] + arguments)
            #expect(end.status == ExitStatus.usage.rawValue && end.errors.contains(reason), "\(end.errors)")
            #expect(!FileManager.default.fileExists(atPath: "\(folder.path)/a"))
        }
    }

    /// Answers each question as soon as it is asked, and prints all that the terminal has shown.
    private static let person = """
        import os, pty, sys
        answers = {b'Appid: ': b'wx1', b'shown): ': sys.argv[3].encode(), b'6379]: ': b'', b'2130]: ': b'',
                   b'Name of': b'n7'}
        child, terminal = pty.fork()
        if child == 0: os.execv(sys.argv[1], [sys.argv[1], 'init', sys.argv[2], *sys.argv[4:]])
        shown = b''
        while True:
            try: shown += os.read(terminal, 1000)
            except OSError: break
            for question in [question for question in answers if question in shown]:
                os.write(terminal, answers.pop(question) + b'\\n')
        sys.stdout.buffer.write(shown)
        sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
        """

    @Test(arguments: [[], ["--secret-file", "-"]])
    func personAtATerminal_IsAskedFiveQuestions_AndTheSecretIsNotShown(arguments: [String]) async throws {
        try await Folder.with { folder in
            let path = "\(folder.path)/a"
            let end = try await Finished(
                running: "python3", ["-c", Self.person, BuiltProgram.path, path, Self.secret] + arguments)
            #expect(end.status == ExitStatus.done.rawValue, "\(end.output)\(end.errors)")
            #expect(end.output.contains("wxkeeper status --watch") && !end.output.contains(Self.secret))
            let configuration = try configuration(path)
            #expect(configuration.apps.map(\.secret) == [Secret(Self.secret)])
            #expect(configuration.node.id.rawValue == "n7")
        }
    }
}
