package import Basics

extension HTTPURL {
    /// Creates a server URL without a path, from an `address` that is a constant or was parsed by `HostPort`.
    package init(isTLS: Bool, address: HostPort) {
        let scheme = isTLS ? "https" : "http"
        guard let url = try? HTTPURL("\(scheme)://\(address)") else {
            preconditionFailure("a valid address makes a valid URL")
        }
        self = url
    }

    /// Whether requests to this URL cross the network unencrypted.
    var exposesPlaintext: Bool {
        !isTLS && !address.isLoopback
    }
}
