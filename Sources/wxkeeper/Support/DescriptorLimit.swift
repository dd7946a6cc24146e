import CLinux

/// The process's limit on open files.
enum DescriptorLimit {
    /// Below this, the `ResourceBudget` cannot keep a busy node from running out of descriptors.
    ///
    /// That would crash it: libdispatch reads the state of its threads from `/proc`, and traps if `open` fails.
    private static let minimum = 1024

    /// Raises the limit as far as allowed, and returns it.
    ///
    /// - Throws: If it is too low for a node to start.
    @discardableResult
    static func raise() throws(CommandError) -> Int {
        let limit = Int(clinux_raise_descriptor_limit())
        guard limit >= minimum else {
            throw CommandError(.configuration, CommandPhrase.tooFewDescriptors(limit, minimum: minimum))
        }
        return limit
    }
}
