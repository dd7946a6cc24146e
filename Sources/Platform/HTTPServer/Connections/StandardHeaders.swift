import Basics
import FoundationEssentials
import KeeperCore
import NIOHTTP1
import Synchronization

/// The headers that are added to every response, whichever handler produced it.
final class StandardHeaders: Sendable {
    private struct FormattedDate {
        let second: Int
        let text: String
    }

    private let node: NodeName
    private let latestDate = Mutex<FormattedDate?>(nil)

    init(node: NodeName) {
        self.node = node
    }

    func add(to headers: inout HTTPHeaders, closesConnection: Bool) {
        headers.reserveCapacity(headers.count + 7)
        headers.add(name: "Date", value: date)
        headers.add(name: "X-Wxkeeper-Node", value: node.rawValue)
        if !headers.contains(name: "Cache-Control") {
            headers.add(name: "Cache-Control", value: "no-store")
            // Some hosting panels make nginx ignore `Cache-Control`. It would then serve a token without a key.
            headers.add(name: "Vary", value: "*")
        }
        headers.add(name: "X-Content-Type-Options", value: "nosniff")
        // Bodies from WeChat, subscribers and callers share the console's origin, so they must not run scripts. Only
        // the console's page has a policy of its own.
        if !headers.contains(name: "Content-Security-Policy") {
            headers.add(name: "Content-Security-Policy", value: "sandbox")
        }
        if closesConnection {
            headers.add(name: "Connection", value: "close")
        }
    }

    private var date: String {
        let now = Date.now
        let second = now.unixSeconds
        return latestDate.withLock { latest in
            if let latest, latest.second == second { return latest.text }
            let text = now.httpDate
            latest = FormattedDate(second: second, text: text)
            return text
        }
    }
}
