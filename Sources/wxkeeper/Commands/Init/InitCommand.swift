internal import ArgumentParser
internal import Foundation
internal import KeeperConfiguration

/// Writes down what a node needs to start.
struct InitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Write a working configuration for a node, with fresh secrets.",
        discussion: """
            Asks five questions; each can be answered by an option instead. Nothing is overwritten, and only the owner \
            can read what is written. The AppSecret is typed where nobody sees it, or read from a file, and never \
            stands in the argument list.

            A further node has the secrets of the first: copy the folder of that to its machine and name the copy with \
            --join.
            """
    )

    @Argument(help: "The folder to write into; it is made.", completion: .directory)
    var folder = "wxkeeper"

    @Option(name: .long, help: "The appid of the first app.")
    var appid: String?

    @Option(name: .long, help: "The file with its AppSecret; - for standard input.", completion: .file())
    var secretFile: String?

    @Option(name: .long, help: "The URL of Redis; a password in it as ${NAME}, the variable that holds it.")
    var redis: String?

    @Option(name: .long, help: "The address at which callers and the other nodes reach this one, host:port.")
    var listen: String?

    @Option(name: .long, help: "The name of this node. (default: the host's name)")
    var id: String?

    @Option(name: .long, help: "A copy of the folder of a node whose cluster this one joins.", completion: .directory)
    var join: String?

    func validate() throws {
        guard join == nil || appid == nil && secretFile == nil && redis == nil else {
            throw ValidationError("with --join the apps and Redis are those of the other node")
        }
        // Behind a user and a colon, and not as ${…}.
        if let redis, redis.contains(/:\/\/[^\/]*:(?!\$\x7B)[^\/]*@/) {
            throw ValidationError(
                "--redis: every user of this machine can read a password there; write it as ${NAME}, or answer the "
                    + "question, which shows it to you alone")
        }
    }

    func run() async throws {
        try await telling {
            // Before anything is written: so no file is readable by others for a moment either.
            umask(0o077)
            let target = URL(fileURLWithPath: folder)
            try NodeFolder.checkIsFree(target)
            let steps = NextSteps(folder: folder, service: NodeFolder.service(of: target))
            if let join {
                try write(NodeFolder(joining: URL(fileURLWithPath: join), as: try place()), into: target)
                Console.output("\(steps.start)\n\n\(NextSteps.farewell(to: join))")
            } else {
                let answers = try answers()
                try write(NodeFolder(answers), into: target)
                Console.output("\(steps.start)\n\n\(steps.rest(answers))")
            }
        }
    }

    /// Writes the files, and says what is there now and what is odd about it.
    private func write(_ files: NodeFolder, into target: URL) throws(CommandFailure) {
        let outcome = try files.write(into: target)
        let names = files.files.keys.sorted().joined(separator: ", ")
        Console.output("\(folder) holds \(names); only their owner can read them.\n")
        for warning in outcome.warnings { Console.error("warning: \(warning)") }
        let configuration = outcome.configuration
        if join != nil, !configuration.node.listen.isLoopback,
            let cluster = configuration.cluster, cluster.redis.addresses.allSatisfy(\.isLoopback)
        {
            Console.error(
                "warning: cluster.redis: it is looked for on this machine itself. If the first node has another one, "
                    + "this is another cluster, and the two end each other's tokens: name one that all nodes reach")
        }
    }

    private func answers() throws(CommandFailure) -> InitAnswers {
        let appid = try Question(text: "Appid", option: "--appid", allowed: NameRule.appID.allowed)
            .answer(appid, convert: NameRule.appID.check)
        // What is typed there would be seen; the question hides it.
        let file = secretFile == "-" && Terminal.isInput ? nil : secretFile
        let given = try file.map { file throws(CommandFailure) in try Self.secret(in: file) }
        let secret = try Question(
            text: "AppSecret (not shown)", option: "--secret-file",
            allowed: "an AppSecret, 16 printable characters or more", isSecret: true
        ).answer(given) { text in
            text.utf8.count >= 16 && SecretReader.complaint(about: text) == nil ? Secret(text) : nil
        }
        let redis = try Question(
            text: "Redis, one for all nodes (shown)", option: "--redis",
            allowed: "redis://[user:password@]host[:port][/database]",
            usual: "redis://127.0.0.1:6379"
        ).answer(redis) { $0.hasPrefix("redis") && $0.contains("://") && Self.canBeQuoted($0) ? $0 : nil }
        return InitAnswers(redis: redis, appid: appid, appSecret: secret, node: try place())
    }

    /// Whether it can stand between quotation marks: no URL has a mark, a backslash or a space in it.
    private static func canBeQuoted(_ url: String) -> Bool {
        url.utf8.allSatisfy { (0x21...0x7E).contains($0) && $0 != 0x22 && $0 != 0x5C }
    }

    private func place() throws(CommandFailure) -> NodePlace {
        let listen = try Question(
            text: "Address of this node", option: "--listen",
            allowed: "host:port, as callers and the other nodes reach this machine", usual: "127.0.0.1:2130"
        ).answer(listen) { text in HostPort(text).flatMap { $0.isConcrete ? $0 : nil } }
        let host = NameRule.dotted.check(ProcessInfo.processInfo.hostName)
        let id = try Question(
            text: "Name of this node", option: "--id", allowed: NameRule.dotted.allowed, usual: host ?? "a"
        ).answer(id, convert: NameRule.dotted.check)
        return NodePlace(id: id, listen: listen)
    }

    private static func secret(in file: String) throws(CommandFailure) -> String {
        do {
            let url = URL(fileURLWithPath: file == "-" ? "/dev/stdin" : file)
            let text = try ConfigurationFile.text(at: url, limit: ConfigurationLimit.secretFileBytes)
            return InvisibleMarks.trimmed(text)
        } catch {
            throw CommandFailure(status: .usage, message: "--secret-file \(file): \(error.reason)")
        }
    }
}
