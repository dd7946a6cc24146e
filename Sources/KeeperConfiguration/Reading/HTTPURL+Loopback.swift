import Basics

extension HTTPURL {
    /// Whether `text` is a valid URL that leads to this machine.
    static func isLoopback(_ text: String) -> Bool {
        guard let url = try? HTTPURL(text) else { return false }
        return url.address.isLoopback
    }

    /// Whether what is sent to this URL crosses the network unencrypted.
    var exposesPlaintext: Bool {
        !isTLS && !address.isLoopback
    }
}
