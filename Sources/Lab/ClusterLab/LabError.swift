/// An error for a lab process that failed to start, or a condition that was not met in time.
package struct LabError: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) {
        self.description = description
    }
}
