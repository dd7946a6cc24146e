import ArgumentParser
import Basics
import CLinux
import Glibc
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperStore

struct Wxkeeper: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Keeps WeChat access tokens for all your programs.", "微信 access_token 中控服务。"),
        discussion: "WXKEEPER_APPID=wx… WXKEEPER_APPSECRET=… wxkeeper serve",
        version: "0.1.0",
        subcommands: [
            Serve.self, Init.self, Check.self, Reload.self, Keygen.self, Status.self, History.self, Health.self,
            GetToken.self,
            GetTicket.self, Refresh.self, StepDown.self, Release.self, Version.self,
        ]
    )
}

@main
enum Main {
    static func main() {
        // Both must come before the second thread. A heap per thread would make memory grow with the processors.
        clinux_forbid_new_privileges()
        mallopt(M_ARENA_MAX, 1)
        // Swift's runtime waits forever for a thread that it cannot start.
        guard startThread({}) else {
            exit(
                with: CommandError(
                    .failed,
                    "cannot start a thread: upgrade Docker to 20.10.10 or later (older ones block clone3), or raise the process limit",
                    "无法创建线程：请把 Docker 升级到 20.10.10 或更高版本（旧版本会拦截 clone3），或调高进程数上限"
                )
            )
        }
        Task.detached { await runCommand() }
        while true { if CommandLine.arguments.dropFirst().first == "serve" { Signals.receive() } else { pause() } }
    }

    private static func runCommand() async {
        do {
            var command = try Wxkeeper.parseAsRoot()
            if var command = command as? any AsyncParsableCommand { try await command.run() } else { try command.run() }
            _exit(0)
        } catch let error as ExitCode {
            _exit(error.rawValue)
        } catch {
            guard let known = CommandError(error) else { Wxkeeper.exit(withError: error) }
            exit(with: known)
        }
    }

    /// Skips exit handlers, which would tear down OpenSSL under the threads that still use it.
    private static func exit(with error: CommandError) -> Never {
        Console.error(error.message)
        _exit(error.status.rawValue)
    }
}

/// Ends a command with a message on standard error.
struct CommandError: Error {
    /// Exit codes, after sysexits.h.
    enum Status: Int32 {
        case failed = 1
        case usage = 64
        case unreachable = 69
        case configuration = 78
    }

    let status: Status
    let message: String

    init(_ status: Status, _ message: String, _ chinese: String? = nil) {
        (self.status, self.message) = (status, localized(message, chinese ?? message))
    }

    /// Words an error of our own modules; nil for any other.
    init?(_ error: any Error) {
        switch error {
        case let error as CommandError: self = error
        case let error as ConfigurationError: self.init(.configuration, error.text(in: language))
        case let failure as FetchFailure: self.init(fetch: failure)
        case let error as StoreError: self.init(store: error)
        case let failure as RedisInspection.Failure: self.init(inspection: failure)
        default: return nil
        }
    }

    init(fetch failure: FetchFailure) {
        self.init(failure.contact == .failed ? .unreachable : .failed, failure.message.sentence(in: language))
    }

    init(store error: StoreError) {
        let status: Status = if case .rejected = error { .failed } else { .unreachable }
        self.init(status, error.message.sentence(in: language))
    }

    init(inspection failure: RedisInspection.Failure) {
        let ours = CommandError(store: failure.error)
        let reply = failure.reply.map { localized("\n  Redis said: ", "\n  Redis 的原始报错：") + $0 } ?? ""
        self.init(ours.status, ours.message + reply)
    }
}

struct ConfigOption: ParsableArguments {
    @Option(
        name: .customLong("config"),
        help: .text(
            "The configuration file; without it, only WXKEEPER_… variables are read.",
            "配置文件；不指定则只读取 WXKEEPER_… 环境变量。",
            value: "file"
        ),
        completion: .file()
    )
    var file: String?

    func load(for user: SystemUser? = nil) throws(ConfigurationError) -> Configuration {
        try Configuration(file: file, environment: environment, for: user)
    }
}

struct OutputOption: ParsableArguments {
    @Flag(help: .text("Print JSON.", "以 JSON 格式输出。"))
    var json = false
}

struct Version: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Print the version and the commit.", "显示版本号和提交号。")
    )

    @OptionGroup var output: OutputOption

    func run() throws {
        let version = Wxkeeper.configuration.version
        let json = String(utf8: JSON.encode(["wxkeeper": version, "commit": Commit.id]))
        try Console.print(output.json ? json : "wxkeeper \(version)\ncommit \(Commit.id)")
    }
}
