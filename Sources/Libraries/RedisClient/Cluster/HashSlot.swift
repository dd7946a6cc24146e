/// One of the 16384 slots that Redis Cluster divides its keys into.
struct HashSlot {
    private static let count: UInt16 = 16384

    let number: Int64

    /// Computes a key's slot, as the Redis Cluster specification describes under "Key distribution model".
    init(of key: String) {
        let bytes = ArraySlice(key.utf8)
        let hashedBytes = Self.hashTag(in: bytes) ?? bytes
        number = Int64(Self.crc16(hashedBytes) % Self.count)
    }

    /// The text between the first `{` and the next `}`, unless it is empty.
    private static func hashTag(in key: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        guard let open = key.firstIndex(of: UInt8(ascii: "{")) else { return nil }
        guard let close = key[open...].firstIndex(of: UInt8(ascii: "}")) else { return nil }
        let tag = key[open..<close].dropFirst()
        return tag.isEmpty ? nil : tag
    }

    /// CRC-16/XMODEM.
    private static func crc16(_ bytes: ArraySlice<UInt8>) -> UInt16 {
        let polynomial: UInt16 = 0x1021
        var crc: UInt16 = 0
        for byte in bytes {
            crc ^= UInt16(byte) << 8
            for _ in 0..<8 {
                let overflows = crc & 0x8000 != 0
                crc = overflows ? (crc << 1) ^ polynomial : crc << 1
            }
        }
        return crc
    }
}
