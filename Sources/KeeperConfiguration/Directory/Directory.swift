package import Basics
import FoundationEssentials
package import KeeperCore

/// The clients and apps of one configuration, indexed for requests; any change replaces it as a whole.
///
/// Callers without a key get this far, so every lookup bounds its input. Names that are not ASCII are turned away
/// before they are hashed, which takes Swift seconds for a few thousand combining marks.
package final class Directory: Sendable {
    /// A client, and the one of its keys that was shown.
    package struct KeyHolder: Sendable {
        package let client: Client
        package let key: Client.Key

        package init(client: Client, key: Client.Key) {
            self.client = client
            self.key = key
        }
    }

    /// Why a client does not get the app that it means.
    package enum AppRefusal: Error {
        /// It may use several of the apps that it could mean.
        case ambiguous
        /// There is no such app; only a client of all apps is told so.
        case notKept
        /// The app is not one of the client's, whether or not it exists.
        case notAllowed
    }

    private static let maxKeyBytes = 2048

    package let configuration: Configuration
    /// Those of all apps, in the order of the configuration.
    package let subscribers: [Subscriber]
    private let holdersByDigest: [[UInt8]: KeyHolder]
    private let clientsByID: [String: Client]
    private let appIndicesByID: [String: Int]
    private let appIndicesByCorporation: [String: [Int]]
    private let networksByRight: [Client.Right: Set<Network>]

    package init(_ configuration: Configuration) {
        var holdersByDigest: [[UInt8]: KeyHolder] = [:]
        var clientsByID: [String: Client] = [:]
        var networksByRight: [Client.Right: Set<Network>] = [:]
        for client in configuration.clients {
            clientsByID[client.id] = client
            for key in client.keys {
                holdersByDigest[key.digest] = KeyHolder(client: client, key: key)
            }
            // A revoked client's addresses are nobody's.
            if client.keys.allSatisfy(\.hasExpired) { continue }
            let networks = client.networks.isEmpty ? Network.allPrivate : client.networks
            for right in client.rights {
                networksByRight[right, default: []].formUnion(networks)
            }
        }

        var appIndicesByID: [String: Int] = [:]
        var appIndicesByCorporation: [String: [Int]] = [:]
        for (index, app) in configuration.apps.enumerated() {
            appIndicesByID[app.id.rawValue] = index
            if let corporation = app.corporation {
                appIndicesByCorporation[corporation, default: []].append(index)
            }
        }

        self.configuration = configuration
        subscribers = configuration.apps.flatMap { $0.callback?.subscribers ?? [] }
        self.holdersByDigest = holdersByDigest
        self.clientsByID = clientsByID
        self.networksByRight = networksByRight
        self.appIndicesByID = appIndicesByID
        self.appIndicesByCorporation = appIndicesByCorporation
    }

    // MARK: Apps

    package func app(id: String) -> App? {
        guard id.isASCII, let index = appIndicesByID[id] else { return nil }
        return configuration.apps[index]
    }

    /// The WeCom applications with this `corpid`.
    package func apps(ofCorporation id: String) -> [App] {
        guard id.isASCII, let indices = appIndicesByCorporation[id] else { return [] }
        return indices.map { configuration.apps[$0] }
    }

    /// The app with this id if the client may use it; without an id, the client's only app.
    package func app(id: String?, for client: Client) throws(AppRefusal) -> App {
        guard let id = id ?? onlyApp(of: client)?.rawValue else { throw .ambiguous }
        let candidates = app(id: id).map { [$0] } ?? []
        return try app(among: candidates, for: client)
    }

    /// The one of the candidates that the client may use.
    ///
    /// Every key and pass that gets a credential or sends a call is checked here. `observe` sees every app, whatever
    /// the client's `apps`, and a ticket that is read with the app's real token needs no client.
    package func app(among candidates: [App], for client: Client) throws(AppRefusal) -> App {
        let mayUseAllApps = client.apps == nil
        if candidates.isEmpty, mayUseAllApps { throw .notKept }
        let allowed = candidates.filter { client.mayUse($0.id) }
        guard let app = allowed.first else { throw .notAllowed }
        guard allowed.count == 1 else { throw .ambiguous }
        return app
    }

    private func onlyApp(of client: Client) -> AppID? {
        if let apps = client.apps {
            return apps.count == 1 ? apps.first : nil
        }
        return configuration.apps.count == 1 ? configuration.apps[0].id : nil
    }

    package func subscriber(_ id: Subscriber.ID) -> Subscriber? {
        app(id: id.app.rawValue)?.callback?.subscribers.first { $0.id == id }
    }

    // MARK: Clients

    package func client(id: String) -> Client? {
        id.isASCII ? clientsByID[id] : nil
    }

    /// Whose key this is, unless it has expired.
    package func holder(ofKey key: String) -> KeyHolder? {
        guard let holder = holderEvenIfExpired(ofKey: key) else { return nil }
        return holder.key.hasExpired ? nil : holder
    }

    /// Whose key this is or was; a key that was read from a file may end in a newline.
    package func holderEvenIfExpired(ofKey key: String) -> KeyHolder? {
        let key = key.trimmed
        guard key.utf8.count <= Self.maxKeyBytes else { return nil }
        return holdersByDigest[Crypto.sha256(key.utf8)]
    }

    /// Whether this is a client's key, even one that has expired.
    package func knows(key: String) -> Bool {
        holderEvenIfExpired(ofKey: key) != nil
    }

    /// Whether a client with this right has the address in its `from`, or has no `from` and the address is private.
    package func hasClient(at address: IPAddress, with right: Client.Right) -> Bool {
        networksByRight[right, default: []].contains { $0.contains(address) }
    }
}

extension Client.Key {
    /// Whether its `until` has passed, or it has been revoked.
    package var hasExpired: Bool {
        // Most keys have no end, and every read would pay for the clock.
        expiry != nil && !works(at: Date.now.unixSeconds)
    }
}
