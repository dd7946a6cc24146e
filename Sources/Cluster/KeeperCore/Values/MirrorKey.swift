/// A Redis key that holds an unencrypted copy of a token, or its expiry time.
package struct MirrorKey: Hashable, Sendable {
    package enum Content: Hashable, Sendable {
        case token
        /// The token as a JSON string.
        case quotedToken
        /// `Reading.earliestPlannedEnd` minus a margin, in Unix seconds.
        case end(marginSeconds: Int)
    }

    /// The full name; no prefix is added.
    package var name: String
    package var content: Content

    package init(_ name: String, _ content: Content) {
        self.name = name
        self.content = content
    }
}
