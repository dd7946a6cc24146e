import ArgumentParser
import Basics
import Glibc
import KeeperConfiguration
import Localization
import NIOCore
import NIOPosix
import Threads

struct ReloadCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reload",
        abstract: Localized(
            en: "Reload a running node's configuration.",
            zh: "让运行中的节点重新加载配置。"
        ).translated,
        discussion: Localized(
            en: """
                Run this command on the node's machine, as root or as the node's user. No key is required. Exits with \
                status 78 if the configuration is invalid, or 69 if the node is not running.
                """,
            zh: "请在节点所在的机器上，以 root 或运行节点的用户执行，不需要密钥。退出码：78 节点发现配置有误，69 节点没有运行。"
        ).translated
    )

    /// Longer than the node's read timeout, but shorter than systemd's reload timeout.
    private static let timeout = Reloader.readTimeout + .seconds(15)

    @OptionGroup var config: ConfigOption

    func run() async throws {
        let environment = ProcessEnvironment.variables
        let stateDirectory: String
        do {
            stateDirectory = try Configuration.stateDirectory(file: config.file, environment: environment)
        } catch {
            // The file is invalid, but the node should still raise an alarm. Try the default state directory.
            let defaultDirectory = try Configuration.stateDirectory(file: nil, environment: environment)
            guard let result = try? await requestReload(in: defaultDirectory) else { throw error }
            return try report(result, otherwise: error)
        }
        try report(await requestReload(in: stateDirectory), otherwise: noNode(in: stateDirectory))
    }

    private func requestReload(in stateDirectory: String) async throws -> ReloadResult {
        let results = AsyncStream.makeStream(of: ReloadResult?.self)
        let bootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .channelOption(.allowRemoteHalfClosure, value: true)
            .channelInitializer { channel in
                ReloadSocket.receive(ReloadResult.self, on: channel) { results.continuation.yield($0) }
            }

        let path = ReloadSocket.path(in: stateDirectory)
        let channel: any Channel
        do {
            channel = try await bootstrap.connect(unixDomainSocketPath: path).get()
        } catch let error as IOError where error.errnoCode == EACCES {
            throw CommandError(.failed, ReloadPhrase.permissionDenied(socket: path))
        } catch {
            throw noNode(in: stateDirectory)
        }

        let file = ReloadSocket.identity(ofFile: config.file)
        let request = ReloadSocket.Request(file: file, language: .user)
        try? await channel.writeAndFlush(ByteBuffer(bytes: JSON.encode(request))).get()
        channel.close(mode: .output, promise: nil)

        let result: ReloadResult? = await withTimeout(Self.timeout) {
            for await result in results.stream {
                return result
            }
            return nil
        }
        guard let result else { throw CommandError(.unreachable, ReloadPhrase.noResponse) }
        return result
    }

    /// Prints the result.
    ///
    /// - Throws: An error if the reload was rejected, or `notFound` if the node uses a different configuration file.
    private func report(_ result: ReloadResult, otherwise notFound: any Error) throws {
        switch result {
        case .applied(let summary, let warnings):
            for warning in warnings {
                Terminal.warn(warning)
            }
            try Terminal.print(summary)
        case .partlyApplied(let errors, let warnings):
            for warning in warnings {
                Terminal.warn(warning)
            }
            let lines = errors + [ReloadPhrase.appliedTheRest.translated]
            throw CommandError(.failed, translated: lines.joined(separator: "\n"))
        case .rejected(let reasons):
            let lines = reasons + [ReloadPhrase.keepsPreviousConfiguration.translated]
            throw CommandError(.configuration, translated: lines.joined(separator: "\n"))
        case .otherFile:
            throw notFound
        }
    }

    private func noNode(in stateDirectory: String) -> CommandError {
        CommandError(.unreachable, ReloadPhrase.noNode(socket: ReloadSocket.path(in: stateDirectory)))
    }
}
