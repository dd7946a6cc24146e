import Basics
import KeeperConfiguration
import KeeperCore
import Testing

@testable import KeeperRegistry

let appSecret = "0123456789abcdef0123456789abcdef"
let rootKey = "the-key-of-the-admin"
let fileKey = "the-key-of-a-client-in-the-file"

/// A cluster's configuration with the app `wxfile`, the client `filed` and the admin `root`.
func makeConfiguration(extraApps: String = "", extraClients: String = "", alarms: String = "") throws -> Configuration {
    try Configuration(
        yaml: """
            cluster: { redis: "redis://localhost", secret: { value: the-secret-of-the-cluster } }
            node: { id: a }
            apps: [{ appid: wxfile, secret: { value: \(appSecret) }, publish: [wch] }, \(extraApps)]
            clients: [
              { id: filed, key: { value: \(fileKey) }, apps: all },
              { id: root, key: { value: \(rootKey) }, can: [admin] }, \(extraClients)]
            \(alarms)
            """
    )
}

func settings(_ json: String) throws -> JSONValue {
    try JSON.decode(JSONValue.self, from: Array(json.utf8))
}

extension ChangeRequest {
    init(_ action: Action, by author: String = "root", key: String = rootKey) {
        self.init(action, by: author, holding: Crypto.sha256(key.utf8))
    }

    static func putClient(_ id: String, _ json: String = #"{"apps":"all"}"#) throws -> ChangeRequest {
        ChangeRequest(.putClient(id, try settings(json)))
    }

    static func rotate(_ id: String, grace: Duration = .seconds(60)) -> ChangeRequest {
        ChangeRequest(.rotateKey(ofClient: id, grace: grace))
    }

    static func revoke(_ id: String) -> ChangeRequest {
        ChangeRequest(.revokeClient(id))
    }

    static func suspend(_ id: String) -> ChangeRequest {
        ChangeRequest(.suspendClient(id))
    }

    static func resume(_ id: String) -> ChangeRequest {
        ChangeRequest(.resumeClient(id))
    }

    static func putApp(_ id: String, _ json: String = #"{"secret":"\#(appSecret)"}"#) throws -> ChangeRequest {
        ChangeRequest(.putApp(AppID(id), try settings(json)))
    }

    /// Adds or edits an app with callbacks.
    ///
    /// `subscribers` is the contents of a JSON list.
    static func subscribe(_ id: String, _ subscribers: String) throws -> ChangeRequest {
        let callback = #"{"token":"abc","mode":"plain","subscribers":[\#(subscribers)]}"#
        return try .putApp(id, #"{"secret":"\#(appSecret)","callback":\#(callback)}"#)
    }

    static func removeApp(_ id: String) -> ChangeRequest {
        ChangeRequest(.removeApp(AppID(id)))
    }

    func by(_ author: String, key: String) -> ChangeRequest {
        ChangeRequest(action, by: author, key: key)
    }

    func requiring(_ precondition: Precondition) -> ChangeRequest {
        var request = self
        request.precondition = precondition
        return request
    }
}

/// A registry with a manual clock that applies changes locally.
struct TestRegistry {
    var registry: Registry
    /// The current time, in Unix seconds.
    var now = 1_800_000_000
    var isOffline = false
    /// Makes the version ids and the keys.
    var random = SplitMix64(seed: .random(in: 0 ... .max))

    init() throws {
        registry = Registry(file: try makeConfiguration())
    }

    var directory: Directory { registry.makeDirectory() }

    @discardableResult
    mutating func make(_ request: ChangeRequest) throws(ChangeRejection) -> Change {
        let planner = ChangePlanner(
            request: request,
            registry: registry,
            directory: directory,
            unixMilliseconds: now * 1000,
            versionID: .random(in: 0 ... .max, using: &random),
            newKey: Secret("key-\(random.next())"),
            isOffline: isOffline
        )
        let change = try planner.plan()
        merge(change.entries)
        return change
    }

    mutating func makeKey(_ request: ChangeRequest) throws -> String {
        let change = try make(request)
        return try #require(change.key).reveal()
    }

    mutating func merge(_ entries: [RegistryEntry]) {
        for entry in entries {
            registry.merge(entry)
        }
    }

    /// Gets the other node's entries as a peer would.
    mutating func pull(from other: TestRegistry) {
        merge(registry.unknownEntries(in: other.registry.records(missingFrom: registry.digest)))
    }

    /// Returns a node with the same entries that has lost Redis.
    func cutOff() -> TestRegistry {
        var other = self
        other.isOffline = true
        other.random = SplitMix64(seed: .random(in: 0 ... .max))
        return other
    }

    /// The destinations of an app's subscribers.
    func destinations(of app: String) -> [String] {
        directory.app(id: app)?.subscribers.map(\.destination.label) ?? []
    }

    /// When each previous callback Token of an app ends.
    func previousTokens(of app: String) -> [String: Int] {
        let previous = directory.app(id: app).map(directory.previousCallbackKeys(of:)) ?? []
        return Dictionary(uniqueKeysWithValues: previous.map { ($0.pair.token.reveal(), $0.end) })
    }

    /// Applies the request and returns the name of the rejection's case, or `accepted`.
    mutating func outcome(of request: ChangeRequest) -> String {
        do {
            try make(request)
            return "accepted"
        } catch {
            return String("\(error)".prefix(while: \.isLetter))
        }
    }

    mutating func errors(in request: ChangeRequest) -> [Problem] {
        do {
            try make(request)
        } catch {
            if case .invalid(let problems) = error { return problems }
        }
        return []
    }

    func isSuspended(_ id: String) -> Bool {
        directory.client(id: id)?.isSuspended == true
    }

    func accepts(_ key: String) -> Bool {
        let digest = Crypto.sha256(key.utf8)
        let keys = directory.configuration.clients.flatMap(\.keys)
        return keys.contains { $0.digest == digest && $0.works(at: now) }
    }
}
