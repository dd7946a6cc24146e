import CLinux

/// The process's limit on open files.
enum DescriptorLimit {
    /// Below this, a node may crash while it creates its event loops.
    private static let minimum = 64

    /// Raises the limit as far as allowed, and returns it.
    ///
    /// - Throws: If it is too low for a node to start.
    @discardableResult
    static func raise() throws(CommandError) -> Int {
        let limit = Int(clinux_raise_descriptor_limit())
        guard limit >= minimum else { throw CommandError(.configuration, CommandPhrase.tooFewDescriptors(limit)) }
        return limit
    }
}
