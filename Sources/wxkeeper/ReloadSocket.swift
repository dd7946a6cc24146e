import Basics
import CLinux
import Dispatch
import FoundationEssentials
import Glibc
import KeeperConfiguration
import KeeperMessages

/// The socket through which `wxkeeper reload` reaches a node: it sends a language's tag, and gets a `ReloadVerdict`.
///
/// It is an abstract Unix socket (unix(7)). That needs no writable folder and leaves nothing behind, the network cannot
/// reach it, and the kernel tells each side which user the other is. Its name is `wxkeeper/LABEL/LABEL/RANDOM`. The
/// labels come from the configuration's path and not from its contents, so a broken file still leads to its node. The
/// random part keeps other users from taking the name first.
enum ReloadSocket {
    static let prefix = "wxkeeper/"

    /// Answers root and the node's own user on a thread of its own, until the process ends; false if it cannot.
    static func listen(for file: String?, reloader: Reloader) -> Bool {
        let name = prefix + (labels(of: file) + [Crypto.randomBytes(8).hex]).joined(separator: "/")
        let listener = unsafe clinux_open_abstract_socket(name, true)
        guard listener >= 0 else { return false }
        let allowedUsers = allowedUsers()
        return startThread {
            while true {
                let socket = accept(listener, nil, nil)
                guard socket >= 0 else {
                    // Out of descriptors, most likely.
                    usleep(100_000)
                    continue
                }
                if allowedUsers.contains(clinux_peer_of(socket).user) { answer(on: socket, reloader) }
                close(socket)
            }
        }
    }

    /// Hashes of a configuration's path as it is written and as it resolves; sharing one of them is enough.
    ///
    /// The first survives a link that is pointed elsewhere, as in Kubernetes, and the second another spelling.
    /// Nodes without a file are told apart by their address.
    static func labels(of file: String?) -> [String] {
        var names = ["listen " + (variable("WXKEEPER_LISTEN") ?? "")]
        if let file {
            let path = file.hasPrefix("/") ? file : FileManager.default.currentDirectoryPath + "/" + file
            let url = URL(filePath: path)
            names = [url.standardized.path, url.resolvingSymlinksInPath().path]
        }
        return names.map { Crypto.sha256($0.utf8).prefix(12).hex }
    }

    /// Everything that arrives until the other side stops sending; nil after too many bytes or too long a silence.
    static func receive(on socket: Int32, limit: Int, within timeout: Duration) -> [UInt8]? {
        let deadline = ContinuousClock.now + timeout
        limitWaiting(on: socket, to: .seconds(1))
        var received: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 4096)
        while received.count <= limit, .now < deadline {
            let count = unsafe read(socket, &buffer, buffer.count)
            if count == 0 { return received }
            guard count > 0 || errno == EAGAIN || errno == EINTR else { return nil }
            received += buffer.prefix(max(count, 0))
        }
        return nil
    }

    /// Sends a whole message and marks its end; gives up if the other side does not read.
    static func send(_ message: [UInt8], on socket: Int32) {
        limitWaiting(on: socket, to: .seconds(5))
        _ = unsafe Glibc.send(socket, message, message.count, Int32(MSG_NOSIGNAL))
        shutdown(socket, Int32(SHUT_WR))
    }

    private static func limitWaiting(on socket: Int32, to limit: Duration) {
        let time = [timeval(tv_sec: Int(limit.components.seconds), tv_usec: 0)]
        for option in [SO_RCVTIMEO, SO_SNDTIMEO] {
            unsafe setsockopt(socket, SOL_SOCKET, option, time, socklen_t(MemoryLayout<timeval>.size))
        }
    }

    private static func answer(on socket: Int32, _ reloader: Reloader) {
        // A command that only wants to know the node's user sends nothing.
        guard let request = receive(on: socket, limit: 16, within: .seconds(5)),
            let language = Language(rawValue: String(utf8: request))
        else { return }
        let done = DispatchSemaphore(value: 0)
        Task {
            let verdict = JSON.encode(await reloader.reload(answeringIn: language))
            DispatchQueue.global().async {
                send(verdict, on: socket)
                done.signal()
            }
        }
        done.wait()
    }

    /// In a user namespace, all users from outside appear as `nobody`, so that id then proves nothing.
    private static func allowedUsers() -> Set<UInt32> {
        let nobody: UInt32 = 65534
        let isInUserNamespace = (try? SmallFile(path: "/proc/self/uid_map").text.hasSuffix(" 4294967295")) == false
        return geteuid() == nobody && isInUserNamespace ? [0] : [0, geteuid()]
    }
}
