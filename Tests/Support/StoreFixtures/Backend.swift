import Foundation
import KeeperStore
import TestSupport

/// A store implementation.
///
/// For Redis and Valkey, the raw value is the name of the server executable.
enum Backend: String {
    case file
    case redis = "redis-server"
    case valkey = "valkey-server"

    static let servers: [Backend] = hasValkey ? [.redis, .valkey] : [.redis]
    static let all: [Backend] = [.file] + servers

    static var hasValkey: Bool {
        let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
        return path.split(separator: ":").contains { folder in
            FileManager.default.isExecutableFile(atPath: "\(folder)/\(valkey.rawValue)")
        }
    }

    /// Runs `body` with an empty store of this kind.
    func with(_ body: (any Store) async throws -> Void) async throws {
        switch self {
        case .redis, .valkey:
            try await withRedis(program: rawValue) { store, _ in try await body(store) }
        case .file:
            try await Sandbox.with { sandbox in
                let store = try FileStore(folder: sandbox.path, logger: LogRecorder().logger)
                try await body(store)
                await store.close()
            }
        }
    }
}
