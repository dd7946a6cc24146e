public import ArgumentParser
import Basics
import CLinux
import Glibc
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode
public import Logging
import NIOCore
import Synchronization

struct Serve: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Run one node in the foreground.", "在前台运行一个节点。"),
        discussion: localized(
            "SIGHUP reloads apps, clients and certificates. SIGTERM hands over and exits; a second one exits at once.",
            "SIGHUP：重新加载应用、客户端和证书。SIGTERM：交接后退出；再发一次则立即退出。"
        )
    )

    @OptionGroup var config: ConfigOption
    @Option(help: .text("Threads that serve requests, 1 to 64.", "处理请求的线程数，1 到 64。"))
    var eventLoops = min(max(1, System.coreCount - 1), 4)
    @Option(help: .text("The format of the log on standard error.", "日志格式，日志写到标准错误。"))
    var logFormat = Log.Format.text
    @Option(help: .text("The lowest level that is logged.", "最低日志级别。"))
    var logLevel = Logger.Level.notice
    @Flag(help: .text("Allow debuggers and core dumps, which expose secrets.", "允许调试器和 core dump（会暴露密钥）。"))
    var inspectable = false

    func validate() throws {
        guard (1...64).contains(eventLoops) else {
            throw ValidationError(localized("--event-loops must be between 1 and 64", "--event-loops 的取值范围是 1 到 64"))
        }
    }

    func run() async throws {
        // Log rotation scripts often send SIGUSR1 or SIGUSR2.
        for number in [SIGPIPE, SIGUSR1, SIGUSR2] { signal(number, SIG_IGN) }
        NIOSingletons.groupLoopCountSuggestion = eventLoops
        let isProtected = inspectable || Memory.protect()
        let configuration = try config.load()
        let log = Log(format: logFormat, node: configuration.node.id.rawValue)
        let logger = log.logger(level: logLevel)
        defer { log.flush() }
        if !isProtected { logger.log(.dumpsAllowed) }
        do {
            try await serve(configuration, logger)
        } catch {
            logger.critical("\(CommandError(error)?.message ?? "\(error)")")
            // Not 78, because systemd should try again: the address may only be late at boot.
            throw ExitCode.failure
        }
    }

    private func serve(_ configuration: Configuration, _ logger: Logger) async throws {
        // A node that cannot serve must not take the lease or replace a token first.
        if let failure = configuration.node.listen.bindFailure() { throw failure }
        // A single node that becomes the first of a cluster keeps its key.
        let key = DefaultKey(state: configuration.node.state)
        let hasClients = !configuration.clients.isEmpty
        let usesKey = !hasClients && (configuration.cluster == nil || key.exists)
        let defaultClient = usesKey ? Client(defaultKey: try key.load()) : nil
        let greeting = usesKey ? greeting(for: configuration, key: key) : nil
        let descriptors = Int(clinux_raise_descriptor_limit())
        if descriptors < 1024 { logger.log(.fewDescriptors(count: descriptors)) }
        let keeper = try Keeper(
            configuration.prepared(defaultClient: defaultClient, logger),
            descriptorLimit: descriptors,
            logger: logger
        )
        let reloader = Reloader(config: config, keeper: keeper, defaultClient: defaultClient, logger: logger)
        if !ReloadSocket.listen(for: config.file, reloader: reloader) { logger.log(.noReloadSocket) }

        // The handover waits for a call to WeChat that is under way, and the server for gateway calls.
        let waits = configuration.node.drain + configuration.schedule.callTimeout + configuration.wechat.gatewayDrain
        let stopTimeout = waits + .seconds(15)
        Signals.onStop.withLock {
            $0 = {
                Systemd.notify("STOPPING=1\nEXTEND_TIMEOUT_USEC=\(stopTimeout.milliseconds * 1000)")
                Task { await keeper.leave() }
                Task {
                    try await Task.sleep(for: stopTimeout)
                    logger.log(.shutdownStuck)
                    try await Task.sleep(for: .seconds(1))
                    _exit(1)
                }
            }
        }
        // These tasks end with the process, so a reload that hangs on a file cannot delay the exit.
        Task { try await Systemd.feedWatchdog { keeper.isAlive } }
        Task { try await Memory.trimPeriodically() }
        try await keeper.run { [address = configuration.node.listen] _ in
            logger.log(
                .listening(address: "\(address)"),
                metadata: ["version": "\(Wxkeeper.configuration.version)"]
            )
            Systemd.notify("READY=1")
            if let greeting { _ = startThread { try? Console.print(greeting) } }
            Task { await reloader.run(hasClients: hasClients) }
            Task {
                for await _ in Signals.reloads.stream { _ = await reloader.reload(answeringIn: .english) }
            }
        }
    }

    /// Names the key's file rather than the key, because standard output often ends up in a log.
    private func greeting(for configuration: Configuration, key: DefaultKey) -> String {
        let url = configuration.node.localURL
        let query = configuration.apps.first.map { "?appid=\($0.id.rawValue.percentEncoded())" } ?? ""
        return """

            \(localized("wxkeeper is running. To get a token:", "wxkeeper 已启动。获取 token："))

              curl -H "Authorization: Bearer $(cat \(key.path.shellQuoted))" '\(url)/token\(query)'

            \(localized("Status page (user: default, password: that key):", "状态页（用户名 default，密码是上面文件里的密钥）：")) \(url)/

            """
    }
}

extension Logger.Level: @retroactive ExpressibleByArgument {}

extension Configuration {
    /// Logs the warnings, and adds the default client if there is no other.
    func prepared(defaultClient: Client?, _ logger: Logger) -> Configuration {
        var configuration = self
        for warning in warnings { logger.warning("\(warning)") }
        if let defaultClient, clients.isEmpty { configuration.clients = [defaultClient] }
        let key = DefaultKey(state: node.state)
        if key.exists, let hash = try? key.load().sha256,
            !configuration.clients.flatMap(\.keys).contains(where: { $0.digest.hex == hash })
        {
            logger.log(.defaultKeyUnused(path: key.path))
        }
        return configuration
    }
}

extension NodeSettings {
    /// Where a program on this machine reaches the node.
    var localURL: String {
        if tls != nil { return advertise }
        return "http://\(listen.isConcrete ? listen : HostPort(host: "127.0.0.1", port: listen.port))"
    }
}

extension HostPort {
    /// Why a server could not listen here; it only binds, so no caller can connect meanwhile.
    func bindFailure() -> CommandError? {
        var code = EADDRNOTAVAIL
        if let address = try? SocketAddress.makeAddressResolvingHost(host, port: port) {
            let socket = socket(address.protocol.rawValue, Int32(SOCK_STREAM.rawValue), 0)
            defer { close(socket) }
            unsafe setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, [Int32(1)], 4)
            code = unsafe address.withSockAddr { unsafe bind(socket, $0, socklen_t($1)) == 0 ? 0 : errno }
        }
        guard code != 0 else { return nil }
        let (english, chinese) =
            switch code {
            case EADDRINUSE: ("address already in use; see `ss -ltnp`, or change the port", "端口已被占用，请换一个端口")
            case EACCES: ("permission denied; choose a port above 1023", "权限不足，请改用大于 1023 的端口")
            default: ("not an address of this machine; on a cloud server, use the private one", "不是本机地址（云服务器请填内网 IP）")
            }
        return CommandError(.configuration, "cannot listen on \(self): \(english)", "无法监听 \(self)：\(chinese)")
    }
}

extension Logger {
    static let silent = Logger(label: "wxkeeper") { _ in SwiftLogNoOpLogHandler() }
}
