import Basics
import KeeperConfiguration

extension NodeSettings {
    /// The URL that local programs use to reach the node.
    var localURL: HTTPURL {
        // The certificate is probably valid only for the advertised host.
        if tls != nil { return advertise }

        let address = listen.isConcrete ? listen : HostPort(host: "127.0.0.1", port: listen.port)
        return HTTPURL(isTLS: false, address: address)
    }

    /// The addresses that the node binds, with the keys that set them.
    var listenAddresses: [(key: String, address: HostPort)] {
        guard let publicAddress else { return [("node.listen", listen)] }
        return [("node.listen", listen), ("node.public", publicAddress)]
    }
}
