extension String {
    /// An FNV-1a checksum (RFC 9923) with an offset basis of zero.
    ///
    /// Unlike `hashValue`, it is the same in every process. It is not cryptographic.
    var checksum: UInt64 { utf8.reduce(0) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 } }
}
