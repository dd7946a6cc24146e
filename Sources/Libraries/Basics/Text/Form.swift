/// Reads and writes query strings and `application/x-www-form-urlencoded` bodies.
package enum Form {
    /// Returns the first `limit` fields, decoded, in their order and with duplicates.
    ///
    /// It takes linear time.
    ///
    /// With `plusIsSpace` off, a `+` in a value stays, for callers that send Base64 without encoding it.
    package static func fields(
        _ bytes: some Sequence<UInt8>,
        limit: Int = 64,
        plusIsSpace: Bool = true
    ) -> [(name: String, value: String)] {
        let encodedFields = Array(bytes).split(separator: UInt8(ascii: "&"), maxSplits: limit)
        return encodedFields.prefix(limit).map { field in
            let name = field.prefix { $0 != UInt8(ascii: "=") }
            let value = field.dropFirst(name.count + 1)
            return (
                name: String(percentEncoded: name, plusIsSpace: true),
                value: String(percentEncoded: value, plusIsSpace: plusIsSpace)
            )
        }
    }

    /// Returns the fields as `a=1&b=2`, percent-encoded.
    package static func encode(_ fields: [(name: String, value: String)]) -> String {
        let encodedFields = fields.map { $0.name.percentEncoded() + "=" + $0.value.percentEncoded() }
        return encodedFields.joined(separator: "&")
    }
}
