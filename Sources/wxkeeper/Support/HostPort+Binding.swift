import Basics
import CLinux
import Glibc
import NIOCore

extension HostPort {
    /// Returns why a server could not listen on this address, or nil if it could.
    ///
    /// The test only binds and never listens, so no caller can connect meanwhile.
    func bindFailure() -> CommandError? {
        guard let code = bindErrno() else { return nil }
        let reason =
            switch code {
            case EADDRINUSE: CommandPhrase.addressInUse
            case EACCES: CommandPhrase.privilegedPort
            default: CommandPhrase.nonLocalAddress
            }
        return CommandError(.configuration, CommandPhrase.cannotListen(on: self, reason: reason))
    }

    private func bindErrno() -> Int32? {
        guard let address = try? SocketAddress.makeAddressResolvingHost(host, port: port) else { return EADDRNOTAVAIL }
        let descriptor = socket(address.protocol.rawValue, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(descriptor) }

        // The server sets this too, so that the closed connections of the previous process do not block the port.
        // SAFETY: Both calls read as many bytes as their argument has, and keep no pointer.
        var isOn: Int32 = 1
        unsafe setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
        return unsafe address.withSockAddr { pointer, size in
            let isBound = unsafe bind(descriptor, pointer, socklen_t(size)) == 0
            return isBound ? nil : errno
        }
    }
}
