/// Reads and writes query strings and `application/x-www-form-urlencoded` bodies.
package enum Form {
    /// Decodes the first `limit` fields in linear time, keeping their order and any duplicates.
    ///
    /// Set `plusIsSpace` to false to preserve `+` in values. Some callers send Base64 without percent-encoding it.
    package static func fields(
        _ bytes: ArraySlice<UInt8>,
        limit: Int = 64,
        plusIsSpace: Bool = true
    ) -> [(name: String, value: String)] {
        var fields: [(name: String, value: String)] = []
        var rest = bytes
        while !rest.isEmpty, fields.count < limit {
            let field = rest.prefix { $0 != UInt8(ascii: "&") }
            rest = rest.dropFirst(field.count + 1)
            if field.isEmpty { continue }

            let name = field.prefix { $0 != UInt8(ascii: "=") }
            let value = field.dropFirst(name.count + 1)
            let decodedName = String(percentEncoded: name, plusIsSpace: true)
            let decodedValue = String(percentEncoded: value, plusIsSpace: plusIsSpace)
            fields.append((decodedName, decodedValue))
        }
        return fields
    }

    /// Returns the fields as `a=1&b=2`, percent-encoded.
    package static func encode(_ fields: [(name: String, value: String)]) -> String {
        let encodedFields = fields.map { $0.name.percentEncoded() + "=" + $0.value.percentEncoded() }
        return encodedFields.joined(separator: "&")
    }
}
