import Basics
import KeeperConfiguration

extension NodeSettings {
    /// Where a program on this machine reaches the node.
    var localURL: HTTPURL {
        // The certificate names the advertised host, and probably no other.
        if tls != nil { return advertise }

        let address = listen.isConcrete ? listen : HostPort(host: "127.0.0.1", port: listen.port)
        return HTTPURL(isTLS: false, address: address)
    }
}
