/// Texts that must never be seen.
package enum FreshSecret {
    package static func draw(_ purpose: String) -> String {
        let chance = [UInt64.random(in: 0...UInt64.max), .random(in: 0...UInt64.max)]
        return "\(purpose)-" + chance.map { String($0, radix: 36) }.joined()
    }
}

/// The secrets of one cluster, but for those of its apps.
package struct ClusterSecrets: Sendable {
    package let cluster = FreshSecret.draw("cluster")
    /// The key of a business server: may read and refresh.
    package let shop = FreshSecret.draw("shop")
    /// The key of an operator: may do everything.
    package let operate = FreshSecret.draw("operator")
}
