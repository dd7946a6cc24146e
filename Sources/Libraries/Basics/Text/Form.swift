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
        split(bytes, limit: limit).map { decode(field: $0, plusIsSpace: plusIsSpace) }
    }

    /// Returns the first `limit` non-empty fields, without decoding them.
    package static func split(_ bytes: ArraySlice<UInt8>, limit: Int) -> [ArraySlice<UInt8>] {
        var fields: [ArraySlice<UInt8>] = []
        var rest = bytes
        while !rest.isEmpty, fields.count < limit {
            let field = rest.prefix { $0 != UInt8(ascii: "&") }
            rest = rest.dropFirst(field.count + 1)
            if !field.isEmpty {
                fields.append(field)
            }
        }
        return fields
    }

    /// Decodes one `name=value` field.
    package static func decode(field: ArraySlice<UInt8>, plusIsSpace: Bool) -> (name: String, value: String) {
        let name = field.prefix { $0 != UInt8(ascii: "=") }
        let value = field.dropFirst(name.count + 1)
        return (
            String(percentEncoded: name, plusIsSpace: true), String(percentEncoded: value, plusIsSpace: plusIsSpace)
        )
    }

    /// Returns the fields as `a=1&b=2`, percent-encoded.
    package static func encode(_ fields: [(name: String, value: String)]) -> String {
        let encodedFields = fields.map { $0.name.percentEncoded() + "=" + $0.value.percentEncoded() }
        return encodedFields.joined(separator: "&")
    }
}
