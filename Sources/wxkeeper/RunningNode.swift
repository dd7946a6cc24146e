import Basics
import CLinux
import Glibc
import KeeperConfiguration
import KeeperMessages

/// A process on this machine that listens on the `ReloadSocket` of a configuration.
struct RunningNode {
    /// Longer than the node takes to give up on its files, and shorter than systemd waits for a reload.
    private static let longestReload = Reloader.longestRead + .seconds(15)

    let user: SystemUser
    /// Any user can open a socket of that name, so root prefers one who may read the configuration.
    let canReadFile: Bool
    private let socketName: String

    /// The nodes that were started with this file, or without one.
    static func all(of file: String?) -> [RunningNode] {
        let labels = Set(ReloadSocket.labels(of: file))
        let names = socketNames().filter { name in
            name.split(separator: "/").contains { labels.contains(String($0)) }
        }
        return names.sorted().compactMap { name in
            let socket = unsafe clinux_open_abstract_socket(name, false)
            guard socket >= 0 else { return nil }
            defer { close(socket) }
            let user = SystemUser(peerOf: socket)
            let isDenied = file.map(user.isDenied(reading:)) ?? false
            return RunningNode(user: user, canReadFile: !isDenied, socketName: name)
        }
    }

    /// Has the node reload; nil if it ends first or does not answer in time.
    func reload() -> ReloadVerdict? {
        let socket = unsafe clinux_open_abstract_socket(socketName, false)
        guard socket >= 0 else { return nil }
        defer { close(socket) }
        guard clinux_peer_of(socket).user == user.id else { return nil }
        ReloadSocket.send(Array(language.rawValue.utf8), on: socket)
        guard let answer = ReloadSocket.receive(on: socket, limit: 4 << 20, within: Self.longestReload) else {
            return nil
        }
        return try? JSON.decode(ReloadVerdict.self, from: answer)
    }

    /// The kernel's list has a socket's name in the last column, after an `@` if it is abstract.
    private static func socketNames() -> Set<String> {
        guard let table = try? SmallFile(path: "/proc/self/net/unix", limit: 1 << 28).text else { return [] }
        let words = table.utf8.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\n") }
        let ours = words.filter { $0.starts(with: ("@" + ReloadSocket.prefix).utf8) && $0.allSatisfy(\.isVisible) }
        return Set(ours.map { String(utf8: $0.dropFirst()) })
    }
}
