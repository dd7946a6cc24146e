import Basics
import CLinux
import Glibc
import NIOCore

/// The two names under which the operator can set an address to listen on.
struct ListenSetting {
    static let listen = ListenSetting(key: "node.listen", variable: "WXKEEPER_LISTEN")
    static let `public` = ListenSetting(key: "node.public", variable: "WXKEEPER_PUBLIC")

    let key: String
    let variable: String
}

extension HostPort {
    /// Describes a result of `bindErrno`.
    func bindFailure(errno code: Int32, setting: ListenSetting) -> CommandError {
        let reason =
            switch code {
            case EADDRINUSE: CommandPhrase.addressInUse(key: setting.key, variable: setting.variable)
            case EACCES: CommandPhrase.privilegedPort
            default: CommandPhrase.nonLocalAddress
            }
        return CommandError(.configuration, CommandPhrase.cannotListen(on: self, reason: reason))
    }

    /// Tries to bind this address, and returns the `errno` if that fails.
    ///
    /// The socket never listens, so it cannot accept a connection by accident.
    func bindErrno() -> Int32? {
        guard let address = try? SocketAddress.makeAddressResolvingHost(host, port: port) else { return EADDRNOTAVAIL }
        let descriptor = socket(address.protocol.rawValue, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(descriptor) }

        // Set SO_REUSEADDR as the server does, so that connections in TIME_WAIT don't block the port.
        // SAFETY: Both calls are given the correct size, and neither retains the pointer.
        var isOn: Int32 = 1
        unsafe setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
        return unsafe address.withSockAddr { pointer, size in
            let isBound = unsafe bind(descriptor, pointer, socklen_t(size)) == 0
            return isBound ? nil : errno
        }
    }
}
