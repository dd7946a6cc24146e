import Basics
import CLinux
import Glibc
import KeeperConfiguration

/// The socket through which `wxkeeper reload` reaches a node: it sends a language's tag, and gets a `ReloadVerdict`.
///
/// It is an abstract Unix socket (unix(7)). That needs no writable folder and leaves nothing behind, the network cannot
/// reach it, and the kernel tells each side which user the other is. Its methods block, and its owner must close it.
struct ReloadSocket {
    private static let sendTimeoutSeconds = 5

    private let descriptor: Int32

    init?(listeningOn name: String) {
        // SAFETY: The function copies the terminated string.
        self.init(descriptor: unsafe clinux_open_abstract_socket(name, true))
    }

    init?(connectingTo name: String) {
        // SAFETY: The function copies the terminated string.
        self.init(descriptor: unsafe clinux_open_abstract_socket(name, false))
    }

    private init?(descriptor: Int32) {
        guard descriptor >= 0 else { return nil }
        self.descriptor = descriptor
    }

    var peerUserID: UInt32 { clinux_peer_of(descriptor).user }

    /// The user of the process at the other end, with that process's groups.
    var peerUser: SystemUser { SystemUser(peerOf: descriptor) }

    func accept() -> ReloadSocket? {
        ReloadSocket(descriptor: Glibc.accept(descriptor, nil, nil))
    }

    func close() {
        Glibc.close(descriptor)
    }

    /// Sends a whole message and marks its end; gives up if the other side does not read.
    func send(_ message: [UInt8]) {
        setTimeout(SO_SNDTIMEO, seconds: Self.sendTimeoutSeconds)
        // SAFETY: `send` reads at most `count` bytes, and keeps no pointer.
        _ = unsafe Glibc.send(descriptor, message, message.count, Int32(MSG_NOSIGNAL))
        shutdown(descriptor, Int32(SHUT_WR))
    }

    /// Everything that arrives until the other side stops sending; nil after more than `limit` bytes or `timeout`.
    func receive(limit: Int, within timeout: Duration) -> [UInt8]? {
        let deadline = ContinuousClock.now + timeout
        // Each read returns within a second, so that we can look at the deadline.
        setTimeout(SO_RCVTIMEO, seconds: 1)

        var received: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 4096)
        while received.count <= limit, .now < deadline {
            // SAFETY: `read` writes at most `count` bytes, and keeps no pointer.
            let count = unsafe read(descriptor, &buffer, buffer.count)
            if count > 0 {
                received += buffer.prefix(count)
            } else if count == 0 {
                return received
            } else if errno != EAGAIN && errno != EINTR {
                return nil
            }
        }
        return nil
    }

    private func setTimeout(_ option: Int32, seconds: Int) {
        var timeout = timeval(tv_sec: seconds, tv_usec: 0)
        // SAFETY: `setsockopt` copies a value of the given size.
        unsafe setsockopt(descriptor, SOL_SOCKET, option, &timeout, socklen_t(MemoryLayout<timeval>.size))
    }
}
