import TestSupport

extension Certificate {
    /// The settings that make Redis serve this certificate on `tlsPort`, without asking for a client's.
    func redisSettings(tlsPort: Int) -> [String] {
        ["tls-port \(tlsPort)", "tls-cert-file \(path)", "tls-key-file \(keyPath)", "tls-auth-clients no"]
    }
}
