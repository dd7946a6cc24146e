import ArgumentParser
import Basics
import CLinux
import CurlClient
import Glibc
import HTTPServer
import KeeperConfiguration
import KeeperCore
import KeeperNode
import KeeperRegistry
import KeeperStore
import Localization
import Logging
import NIOCore

struct ServeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve",
        abstract: Localized(en: "Run a node in the foreground.", zh: "在前台运行一个节点。").translated,
        discussion: Localized(
            en: """
                SIGHUP reloads apps, clients, alarms and certificates. SIGTERM transfers leadership and shuts down \
                gracefully. A second SIGTERM exits immediately.
                """,
            zh: "SIGHUP：重新加载应用、客户端、告警和证书。SIGTERM：交接后退出；再发一次则立即退出。"
        ).translated
    )

    @OptionGroup var config: ConfigOption

    @Option(help: ArgumentHelp(en: "The number of threads that serve requests, from 1 to 64.", zh: "处理请求的线程数，1 到 64。"))
    var eventLoops = min(max(1, System.coreCount - 1), 4)

    @Option(help: ArgumentHelp(en: "The log format. Logs are written to standard error.", zh: "日志格式，日志写到标准错误。"))
    var logFormat = LogFormat.text

    @Option(help: ArgumentHelp(en: "The minimum log level.", zh: "最低日志级别。"))
    var logLevel = Logger.Level.notice

    @Flag(help: ArgumentHelp(en: "Log a line for each call to WeChat.", zh: "每次微信接口调用都写一行日志。"))
    var logCalls = false

    @Flag(
        help: ArgumentHelp(
            en: "Allow debuggers and core dumps, which expose secrets.",
            zh: "允许调试器和 core dump（会暴露密钥）。"
        )
    )
    var inspectable = false

    func validate() throws {
        guard (1...64).contains(eventLoops) else {
            throw ValidationError(CommandPhrase.eventLoopsOutOfRange.translated)
        }
    }

    func run() async throws {
        // Log rotation scripts often send SIGUSR1 or SIGUSR2.
        for ignored in [SIGPIPE, SIGUSR1, SIGUSR2] {
            signal(ignored, SIG_IGN)
        }
        // Make every file the node creates private, including the reload socket.
        umask(0o077)
        NIOSingletons.groupLoopCountSuggestion = eventLoops
        // Create the client now. By the time of the first alarm, there may be no descriptor or thread to spare.
        _ = CurlClient.shared

        // Disable dumps before reading any secrets. There is no logger yet, so a failure is reported later.
        var failedToDisableDumps = false
        if !inspectable {
            failedToDisableDumps = !disableDumps()
        }

        let configuration = try await StartStep.readingConfiguration { [config] in
            try Configuration.load(file: config.file)
        }
        let log = NodeLog(format: logFormat, node: configuration.node.id.rawValue)
        defer { log.flush() }
        let logger = log.makeLogger(level: logLevel)
        if failedToDisableDumps {
            logger.log(.dumpsAllowed)
        }

        do {
            let state = configuration.node.state
            let lastLedger = try await StartStep.opening(state) { SecretLedger.read(in: state) }
            if let warning = try await SecretCheck.run(on: configuration, after: lastLedger) {
                logger.log(warning)
            }
            try await serve(configuration, logger: logger)
        } catch let failure as SecretCheck.Failure {
            logger.log(failure.message)
            throw ExitCode(CommandError.Status.configuration.rawValue)
        } catch let copy as RegistryFile.Unusable {
            logger.log(copy.message)
            throw ExitCode(CommandError.Status.configuration.rawValue)
        } catch {
            let message = CommandError(describing: error)?.message ?? "\(error)"
            logger.critical("\(message)")
            // Exit with a generic failure so that systemd retries, because the address may not be up yet during boot.
            // `Status.configuration` is listed in `RestartPreventExitStatus=`.
            throw ExitCode.failure
        }
    }

    private func serve(_ configuration: Configuration, logger: Logger) async throws {
        // Check the ports first, so that a node that cannot listen never takes the lease or rotates a token.
        for (setting, address) in configuration.node.listenAddresses {
            if let code = address.bindErrno() { throw address.bindFailure(errno: code, setting: setting) }
        }

        let hasFile = config.file != nil
        let defaultClients = try await StartStep.opening(configuration.node.state) {
            try DefaultClients(for: configuration, hasFile: hasFile)
        }

        let keeper = try await Keeper(
            configuration,
            source: config,
            defaultClients: defaultClients,
            budget: makeBudget(for: configuration.node, logger: logger),
            logsCalls: logCalls,
            logger: logger
        )
        let address = configuration.node.listen.description
        try await keeper.run {
            logger.log(.listening(address: address), metadata: ["version": "\(Wxkeeper.configuration.version)"])
            Systemd.notifyReady()
            defaultClients.printGreeting(for: keeper.configuration)
        }
    }

    /// Raises the open file limit as far as allowed, and divides it among the features.
    private func makeBudget(for node: NodeSettings, logger: Logger) throws -> ResourceBudget {
        let descriptors = try DescriptorLimit.raise()
        let budget = ResourceBudget(
            descriptors: descriptors,
            eventLoops: eventLoops,
            usesTLS: node.tls != nil,
            hasPublicPort: node.publicAddress != nil
        )
        if budget.isReduced {
            logger.log(.fewDescriptors(count: descriptors, connections: budget.connections, calls: budget.calls.total))
        }
        return budget
    }

    /// Disables core dumps and backtraces, which could expose secrets.
    ///
    /// - Returns: Whether the kernel accepted the change.
    private func disableDumps() -> Bool {
        // Swift's crash handler would log memory contents, and delay `wxkeeper release` by seconds.
        for crash in [SIGQUIT, SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV] {
            signal(crash, SIG_DFL)
        }
        return clinux_forbid_dumps() == 0
    }
}
