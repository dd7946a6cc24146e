import Admin
import Localization

/// The subscribers in `GET /admin/apps`, which `app list` prints below the apps.
struct SubscriberList: Decodable {
    private struct Row: Decodable {
        let appid: String
        let subscriptions: [SubscriptionDocument]?
    }

    private let apps: [Row]

    /// A table with one row per subscriber, or nil if there are none.
    var terminalText: String? {
        guard apps.contains(where: { $0.subscriptions?.isEmpty == false }) else { return nil }

        var table = TextTable(columns: AdminPhrase.subscriberColumns)
        for app in apps {
            for subscription in app.subscriptions ?? [] {
                let destination = subscription.destination
                table.add(
                    subscription.id,
                    app.appid,
                    subscription.setBy ?? "-",
                    subscription.setAt.map(localTime) ?? "-",
                    subscription.blocked ? AdminPhrase.blocked(destination).translated : destination
                )
            }
        }
        return table.text
    }
}
