import Basics
import FoundationEssentials
import Localization
import NIOCore
import NIOPosix
import ServiceLifecycle

/// Serves `wxkeeper reload` on the node's `ReloadSocket`, one request at a time.
struct ReloadListener: Service {
    private struct Call {
        let request: ReloadSocket.Request?
        let connection: any Channel
    }

    private let server: any Channel
    private let calls: AsyncStream<Call>
    private let configurationFile: String?
    private let reloader: Reloader

    /// Creates the socket.
    ///
    /// The caller must hold the state directory lock, because this replaces any socket left behind by a crashed node.
    init(stateDirectory: String, configurationFile: String?, reloader: Reloader) async throws {
        let (calls, continuation) = AsyncStream.makeStream(of: Call.self)
        let bootstrap = ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .childChannelInitializer { connection in
                ReloadSocket.receive(ReloadSocket.Request.self, on: connection) { request in
                    continuation.yield(Call(request: request, connection: connection))
                }
            }

        let path = ReloadSocket.path(in: stateDirectory)
        let binding = bootstrap.bind(unixDomainSocketPath: path, cleanupExistingSocketFile: true)
        let server = try await binding.get()
        // There is no race here, because the umask set by `serve` already denies access to other users.
        try? FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: path)

        self.server = server
        self.calls = calls
        self.configurationFile = configurationFile
        self.reloader = reloader
    }

    func run() async throws {
        defer { server.close(promise: nil) }

        for await call in calls {
            var response: [UInt8] = []
            if let request = call.request {
                response = JSON.encode(try await result(for: request))
            }
            // We do not wait for the write, so a command that has been suspended cannot hold up the next one.
            call.connection.writeAndFlush(ByteBuffer(bytes: response)).whenComplete { _ in
                call.connection.close(promise: nil)
            }
        }
    }

    private func result(for request: ReloadSocket.Request) async throws -> ReloadResult {
        // Two configuration files can share a state directory, so compare their paths. Resolve ours every time, because
        // Kubernetes swaps symlinks.
        let ownFile = try await BlockingWork.run { [configurationFile] in
            ReloadSocket.identity(ofFile: configurationFile)
        }
        guard request.file == ownFile else { return .otherFile }
        return try await reloader.reload(respondingIn: request.language)
    }
}
