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

    /// The addresses that the node binds, with their settings.
    var listenAddresses: [(setting: ListenSetting, address: HostPort)] {
        guard let publicAddress else { return [(.listen, listen)] }
        return [(.listen, listen), (.public, publicAddress)]
    }
}
