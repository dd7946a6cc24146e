import Basics
import KeeperConfiguration
import Localization

/// A process on this machine that listens on the `ReloadSocket` of a configuration.
struct RunningNode {
    /// Longer than the node takes to give up on its files, and shorter than systemd waits for a reload.
    private static let reloadTimeout = Reloader.readTimeout + .seconds(15)
    private static let maxVerdictBytes = 4 << 20

    let user: SystemUser
    /// Any user can open a socket of that name, so root prefers one who may read the configuration.
    let canReadFile: Bool
    private let socketName: String

    /// The nodes that were started with this file, or without one.
    static func all(of file: String?) -> [RunningNode] {
        ReloadSocketName.find(for: file).compactMap { RunningNode(socketName: $0, file: file) }
    }

    private init?(socketName: String, file: String?) {
        guard let socket = ReloadSocket(connectingTo: socketName) else { return nil }
        defer { socket.close() }

        self.socketName = socketName
        user = socket.peerUser
        if let file {
            canReadFile = !user.isDenied(reading: file)
        } else {
            canReadFile = true
        }
    }

    /// Has the node reload; nil if it ends first or does not answer in time.
    func reload() -> ReloadVerdict? {
        guard let socket = ReloadSocket(connectingTo: socketName) else { return nil }
        defer { socket.close() }

        // If the node has ended since we found it, another user may have taken its name.
        guard socket.peerUserID == user.id else { return nil }

        socket.send(Array(Language.user.rawValue.utf8))
        guard let answer = socket.receive(limit: Self.maxVerdictBytes, within: Self.reloadTimeout) else { return nil }
        return try? JSON.decode(ReloadVerdict.self, from: answer)
    }
}
