import Basics
import FoundationEssentials
import KeeperConfiguration

/// The name of a node's `ReloadSocket`, which is `wxkeeper/LABEL/LABEL/RANDOM`.
///
/// The labels come from the configuration's path and not from its contents, so a broken file still leads to its node.
/// The random part keeps other users from taking the name first.
enum ReloadSocketName {
    private static let prefix = "wxkeeper/"
    private static let maxSocketListBytes = 1 << 28

    /// A new name for a node that was started with this file, or without one.
    static func make(for file: String?) -> String {
        let parts = labels(of: file) + [Crypto.randomBytes(8).hex]
        return prefix + parts.joined(separator: "/")
    }

    /// The names of the open sockets that share a label with this file, sorted.
    static func find(for file: String?) -> [String] {
        let wanted = Set(labels(of: file))
        let matching = openNames().filter { name in
            let parts = name.split(separator: "/").map(String.init)
            return !wanted.isDisjoint(with: parts)
        }
        return matching.sorted()
    }

    /// Hashes of a configuration's path as it is written and as it resolves.
    ///
    /// The first survives a link that is pointed elsewhere, as in Kubernetes, and the second survives another spelling.
    /// Nodes without a file are told apart by their address.
    private static func labels(of file: String?) -> [String] {
        guard let file else {
            let address = ProcessEnvironment.value(of: "WXKEEPER_LISTEN") ?? ""
            return [label(for: "listen \(address)")]
        }
        let absolutePath = file.hasPrefix("/") ? file : FileManager.default.currentDirectoryPath + "/" + file
        let url = URL(filePath: absolutePath)
        return [label(for: url.standardized.path), label(for: url.resolvingSymlinksInPath().path)]
    }

    private static func label(for text: String) -> String {
        Crypto.sha256(text.utf8).prefix(12).hex
    }

    /// The kernel's list has a socket's name in the last column, after an `@` if it is abstract.
    ///
    /// Any user can put any bytes there, so only visible ASCII is made into strings.
    private static func openNames() -> Set<String> {
        guard let list = try? SmallFile(path: "/proc/self/net/unix", limit: maxSocketListBytes).text else { return [] }
        let words = list.utf8.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\n") }
        let listedPrefix = "@" + prefix
        let ours = words.filter { $0.starts(with: listedPrefix.utf8) && $0.allSatisfy(\.isVisible) }
        return Set(ours.map { String(utf8: $0.dropFirst()) })
    }
}
