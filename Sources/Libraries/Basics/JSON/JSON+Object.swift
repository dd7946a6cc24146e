extension JSON {
    /// The top level of an object from outside.
    ///
    /// It is read in linear time, and its names are compared as bytes.
    package struct Object {
        struct Member {
            let name: String
            /// The unescaped text of a string, or any other value as it was written.
            let value: String
            let isString: Bool

            var isNull: Bool { !isString && value.hasSameBytes(as: "null") }
        }

        /// The members in their order and with duplicates, apart from those that are null.
        private(set) var members: [Member] = []

        /// Reads an object, or returns nil if the bytes are not one.
        ///
        /// What follows the first `limit` members is not read, so an object that long may be cut off or malformed there.
        package init?(_ bytes: some Sequence<UInt8>, limit: Int = 32) {
            var scanner = JSONScanner(Array(bytes))
            guard scanner.skip("{") else { return nil }

            for position in 0..<limit {
                if scanner.skip("}") {
                    guard scanner.isAtEnd else { return nil }
                    return
                }
                if position > 0 {
                    guard scanner.skip(",") else { return nil }
                }
                guard let member = scanner.readMember() else { return nil }
                if !member.isNull {
                    members.append(member)
                }
            }
        }

        /// Whether the object has this member, with any value but null.
        package func has(_ name: String) -> Bool { member(named: name) != nil }

        /// Returns the member if it is a string.
        ///
        /// It is still text from outside, so bound it and compare its bytes.
        package func string(_ name: String) -> String? {
            guard let member = member(named: name), member.isString else { return nil }
            return member.value
        }

        /// Returns the member if it is a whole number of at most 32 bits, with or without quotation marks.
        package func integer(_ name: String) -> Int? {
            guard let member = member(named: name), let number = Int32(member.value) else { return nil }
            return Int(number)
        }

        private func member(named name: String) -> Member? {
            members.first { $0.name.hasSameBytes(as: name) }
        }
    }
}
