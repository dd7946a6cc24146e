import Basics
import Localization
import NIOCore
import NIOPosix
import ServiceLifecycle
import SystemPackage

/// Serves `wxkeeper reload` on the node's `ReloadSocket`, one request at a time.
struct ReloadListener: Service {
    private struct Call {
        let request: ReloadSocket.Request?
        let connection: any Channel
    }

    private static let diskTimeout = Duration.seconds(2)

    private let path: String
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
        let binding = try await BlockingWork.run(within: Self.diskTimeout) {
            Result { try ReloadSocket.bind(at: path) }
        }
        // A socket that is bound later never listens, so it refuses connections as a missing one does.
        guard let descriptor = try binding?.get() else { throw Errno.timedOut }

        self.server = try await bootstrap.withBoundSocket(descriptor).get()
        self.path = path
        self.calls = calls
        self.configurationFile = configurationFile
        self.reloader = reloader
    }

    func run() async throws {
        do {
            try await serve()
        } catch is CancellationError {
            // A reload was in progress.
        }
        server.close(promise: nil)

        // This task is cancelled, and would not wait.
        let removal = Task { try? await BlockingWork.run(within: Self.diskTimeout) { ReloadSocket.remove(at: path) } }
        _ = await removal.value
    }

    private func serve() async throws {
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
