package import Basics
package import FoundationEssentials

/// The last time that a key was used from an address.
package struct ClientKeyUse: Hashable, Sendable {
    /// How many addresses are kept for each key.
    static let maxPerKey = 10

    package let address: IPAddress
    package let at: Date

    /// Returns the latest use for each of the `maxPerKey` most recent addresses, newest first.
    static func latest(of keyUses: [ClientKeyUse]) -> [ClientKeyUse] {
        var addresses: Set<IPAddress> = []
        let distinct = keyUses.sorted { $0.at > $1.at }.filter { addresses.insert($0.address).inserted }
        return Array(distinct.prefix(maxPerKey))
    }
}

extension ClientKeyUse {
    var fields: [String] { [address.description, String(at.unixMilliseconds)] }

    init?(fields: [String]) {
        guard fields.count >= 2, let address = IPAddress(fields[0]), let time = Int(fields[1]) else {
            return nil
        }
        self.init(address: address, at: Date(unixMilliseconds: time))
    }
}
