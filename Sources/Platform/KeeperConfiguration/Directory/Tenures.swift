package import KeeperCore

/// Since when the name of each app and client has had its present holder.
///
/// Calls, usage, history and events are stored under these names, which may pass from one team to another.
package struct Tenures: Sendable {
    private var starts: [DirectoryItem: Int] = [:]
    private var earliestStart = Int.min

    package init() {}

    /// In Unix milliseconds, or `Int.min` if no other holder is known.
    package func start(of item: DirectoryItem) -> Int {
        max(starts[item] ?? .min, earliestStart)
    }

    /// Records that a name has had its holder since this time, unless a later one is known.
    package mutating func begin(_ item: DirectoryItem, at time: Int) {
        starts[item] = max(time, start(of: item))
    }

    /// Records that any name may have had another holder before this time.
    package mutating func beginAll(at time: Int) {
        earliestStart = max(time, earliestStart)
    }
}
