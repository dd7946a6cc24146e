import Basics
import FoundationEssentials
import KeeperConfiguration

extension Client {
    /// The 403 for every request of a client that is suspended or past its `until` day, or nil if it is active.
    var inactivity: APIError? {
        if isSuspended { return rejection(.clientSuspended(client: id)) }
        // Most clients never expire, so avoid reading the clock on every request.
        guard expiry != nil, !isActive(at: Date.now.unixSeconds), let lastDay else { return nil }
        return rejection(.clientExpired(client: id, lastDay: lastDay))
    }
}
