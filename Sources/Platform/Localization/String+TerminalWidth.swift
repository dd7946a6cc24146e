extension String {
    /// The start of the East Asian Unicode blocks, where characters are two columns wide.
    private static let firstWideScalar: UInt32 = 0x2E80

    /// The number of columns that the text occupies in a terminal.
    package var terminalWidth: Int {
        let wideCount = unicodeScalars.count { $0.value >= Self.firstWideScalar }
        return unicodeScalars.count + wideCount
    }
}
