import Basics
import CLinux
import Glibc
import KeeperConfiguration
import Localization
import ServiceLifecycle

/// Answers `wxkeeper reload` on the node's `ReloadSocket`, for root and the node's own user, one caller at a time.
struct ReloadListener: Service {
    private struct Request {
        let connection: ReloadSocket
        let language: Language
    }

    private static let maxRequestBytes = 16
    private static let requestTimeout = Duration.seconds(5)

    private let socket: ReloadSocket
    private let allowedUsers = Self.findAllowedUsers()
    private let reloader: Reloader

    /// Nil if the socket cannot be opened.
    init?(configurationFile: String?, reloader: Reloader) {
        guard let socket = ReloadSocket(listeningOn: ReloadSocketName.make(for: configurationFile)) else { return nil }
        self.socket = socket
        self.reloader = reloader
    }

    func run() async throws {
        while true {
            let request = try await BlockingWork.run { waitForRequest() }
            let verdict = try await reloader.reload(answeringIn: request.language)
            try await BlockingWork.run {
                request.connection.send(JSON.encode(verdict))
                request.connection.close()
            }
        }
    }

    private func waitForRequest() -> Request {
        while true {
            guard let connection = socket.accept() else {
                // The process is most likely out of descriptors, and trying again at once would spin.
                usleep(100_000)
                continue
            }
            if let language = readLanguage(from: connection) {
                return Request(connection: connection, language: language)
            }
            connection.close()
        }
    }

    /// Nil for a stranger, and for a command that only wants to know the node's user and sends nothing.
    private func readLanguage(from connection: ReloadSocket) -> Language? {
        guard allowedUsers.contains(connection.peerUserID) else { return nil }
        guard let tag = connection.receive(limit: Self.maxRequestBytes, within: Self.requestTimeout) else { return nil }
        return Language(rawValue: String(utf8: tag))
    }

    private static func findAllowedUsers() -> Set<UInt32> {
        let root: UInt32 = 0
        let nobody: UInt32 = 65534

        // In a user namespace, all users from outside appear as `nobody`, so that id then proves nothing.
        if geteuid() == nobody, isInUserNamespace {
            return [root]
        }
        return [root, geteuid()]
    }

    /// Outside any user namespace, the map covers all 4294967295 ids; see user_namespaces(7).
    private static var isInUserNamespace: Bool {
        guard let map = try? SmallFile(path: "/proc/self/uid_map").text else { return false }
        return !map.hasSuffix(" 4294967295")
    }
}
