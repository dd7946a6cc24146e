package import Basics

extension HTTPURL {
    /// The URL of a server, without a path; `address` must be a constant, or have been read by `HostPort`.
    package init(isTLS: Bool, address: HostPort) {
        let scheme = isTLS ? "https" : "http"
        guard let url = try? HTTPURL("\(scheme)://\(address)") else {
            preconditionFailure("a valid address makes a valid URL")
        }
        self = url
    }

    /// Whether what is sent to this URL crosses the network unencrypted.
    var exposesPlaintext: Bool {
        !isTLS && !address.isLoopback
    }
}
