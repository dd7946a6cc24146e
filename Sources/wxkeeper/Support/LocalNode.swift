import Basics
import FoundationEssentials
import Glibc
import KeeperConfiguration
import KeeperCore
import NIOCore
import Storage

// NIOCore has a protocol with the same name.
import struct SystemPackage.FileDescriptor

/// The running node that owns a state directory, which is the only server that may be sent the keys in it.
///
/// Any user of the machine can listen on another loopback port, or on the node's own port while it is stopped. So the
/// node writes its address to a file, and holds a lock on that file while it is listening.
struct LocalNode {
    private struct Announcement: Codable {
        let address: String
        let ports: [Int]
        let name: NodeName
        let configurationFile: String?
    }

    private let address: HostPort
    private let announcement: Announcement

    /// Returns nil unless the node is running.
    init?(stateDirectory: String) {
        let path = Self.path(in: stateDirectory)
        guard let file = try? FileDescriptor.openPrivate(path, .readOnly) else { return nil }
        defer { try? file.close() }

        let isLocked = flock(file.rawValue, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK
        guard isLocked, let contents = FileManager.default.contents(atPath: path) else { return nil }
        guard let announcement = try? JSON.decode(Announcement.self, from: Array(contents)) else { return nil }
        guard let address = HostPort(announcement.address) else { return nil }
        self.announcement = announcement
        self.address = address
    }

    /// Writes this process's address to the file, which counts only after `announce`.
    ///
    /// If the file cannot be written, this returns nil and the commands ask for a key.
    static func record(_ node: NodeSettings, configurationFile: String?) -> FileDescriptor? {
        let resolved = try? SocketAddress.makeAddressResolvingHost(node.listen.host, port: node.listen.port)
        guard let host = resolved?.ipAddress else { return nil }
        let announcement = Announcement(
            address: HostPort(host: host, port: node.listen.port).description,
            ports: node.listenAddresses.map(\.address.port),
            name: node.id,
            configurationFile: ReloadSocket.identity(ofFile: configurationFile)
        )

        let file = try? FileDescriptor.openPrivate(path(in: node.state), .writeOnly, options: [.create, .truncate])
        guard let file else { return nil }
        _ = try? file.writeAll(JSON.encode(announcement))
        return file
    }

    /// Shows that this process is listening, until the file from `record` is closed.
    static func announce(_ file: FileDescriptor) {
        flock(file.rawValue, LOCK_EX)
    }

    /// Whether this is the port of `node.listen` or `node.public`.
    func uses(port: Int) -> Bool {
        announcement.ports.contains(port)
    }

    /// Whether these settings are meant for this node's next start, rather than for a second node next to it.
    func isDescribed(by node: NodeSettings, in configurationFile: String?) -> Bool {
        let hasSameFile = announcement.configurationFile == ReloadSocket.identity(ofFile: configurationFile)
        let hasSameIdentity = hasSameFile && announcement.name == node.id
        return hasSameIdentity || uses(port: node.listen.port)
    }

    /// Returns the URL to use in place of `url`, or nil if `url` may lead to another server.
    func trustedURL(for url: HTTPURL) -> HTTPURL? {
        guard url.address.port == address.port else { return nil }
        guard url.address.host == "localhost" else { return listens(on: url.address.host) ? url : nil }

        // `localhost` has two addresses, and another server may listen on the second, so use ours. With TLS, keep the
        // name: the certificate needs it, and identifies the node.
        guard let host = ["127.0.0.1", "::1"].first(where: listens) else { return nil }
        if url.isTLS { return url }
        return try? HTTPURL("http://\(HostPort(host: host, port: address.port))\(url.path)")
    }

    private func listens(on host: String) -> Bool {
        guard let own = IPAddress(address.host), let other = IPAddress(host) else { return false }
        if own == other { return true }
        // `::` accepts IPv4 connections too, but `0.0.0.0` does not accept IPv6.
        let acceptsFamily = other.isIPv4 || !own.isIPv4
        return own.isUnspecified && other.isLoopback && acceptsFamily
    }

    private static func path(in stateDirectory: String) -> String {
        stateDirectory + "/address"
    }
}
