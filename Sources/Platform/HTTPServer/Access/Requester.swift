package import Basics
package import KeeperConfiguration

/// Where a request comes from, and the directory as it was when the request arrived.
package struct Requester: Sendable {
    /// The caller's address, as far as it can be believed.
    package struct Origin {
        package let address: IPAddress
        /// Whether that address says in `X-Forwarded-For` that it speaks for somebody else, and is not trusted.
        package let isUntrustedProxy: Bool
    }

    private static let maxProxies = 16

    package let directory: Directory
    package let connection: Connection
    /// All `X-Forwarded-For` headers as one list; only `origin` says how much of it can be believed.
    package let forwardedFor: String?
    package let attribution = Attribution()
    /// Tells whether the client has lost its access since; see `revocation`.
    let currentDirectory: CurrentDirectory

    package init(on connection: Connection, forwardedFor: String?, directory: CurrentDirectory) {
        self.connection = connection
        self.forwardedFor = forwardedFor
        self.directory = directory.value
        currentDirectory = directory
    }

    /// The caller's address, behind any trusted proxies.
    package var address: IPAddress { origin.address }

    /// Each proxy appends the address that it saw, so the list is believed from its end while a trusted proxy wrote it.
    package var origin: Origin {
        var address = connection.peerAddress
        guard let forwardedFor else { return Origin(address: address, isUntrustedProxy: false) }
        guard !forwardedFor.isEmpty else { return Origin(address: address, isUntrustedProxy: true) }

        var hops = ArraySlice(forwardedFor.utf8)
        var proxyCount = 0
        while !hops.isEmpty {
            guard proxyCount < Self.maxProxies else { return Origin(address: .unspecified, isUntrustedProxy: true) }
            guard isTrustedProxy(address) else { return Origin(address: address, isUntrustedProxy: true) }
            address = Self.address(inHop: Self.removeLastHop(from: &hops))
            proxyCount += 1
        }
        return Origin(address: address, isUntrustedProxy: false)
    }

    /// Whose key the request has shown, unless that has ended.
    package func holder(ofKey key: String) -> Directory.KeyHolder? {
        guard let holder = directory.holderEvenIfExpired(ofKey: key), !refusesAsEnded(holder.key) else { return nil }
        return holder
    }

    /// Whether the key has ended; its use is noted all the same, so that the page shows who is still trying it.
    package func refusesAsEnded(_ key: Client.Key) -> Bool {
        guard key.hasExpired else { return false }
        attribution.note { $0.keyDigest = key.digest }
        return true
    }

    /// Takes the request for this client's, whose key or pass it has shown.
    ///
    /// Every way in calls this, so a check that must hold for all callers belongs here. Each of them then checks the
    /// right, the rate and the app by itself:
    /// - `Gatekeeper`, for a key in the `Authorization` header of our own routes.
    /// - `DropInController`, for a key or an AppSecret on WeChat's token paths, and for Wechaty's `/token`.
    /// - `Callers`, for a pass or a key in a gateway call or on WeChat's ticket paths.
    /// - `Logins`, for a key or an AppSecret in a user's login.
    ///
    /// Calls that need no key, and tickets that are read with the app's real token, have no client and never come here.
    /// - Throws: 403 unless the client's `from` allows the caller's address, and any `revocation`.
    package func accept(as holder: Directory.KeyHolder) throws(Failure) {
        let client = holder.client
        // Most clients have no `from`, and finding the address takes time.
        guard client.networks.isEmpty || client.mayConnect(from: address) else {
            attribution.note { $0.client = client.id }
            throw client.refusal(.addressNotAllowed(client: client.id, address: address))
        }
        connection.noteUse(by: client)
        attribution.note { facts in
            facts.client = client.id
            facts.keyDigest = holder.key.digest
        }
        // A key in the body may arrive long after `directory` was taken.
        if currentDirectory.value !== directory {
            try confirmAccess()
        }
    }

    private func isTrustedProxy(_ address: IPAddress) -> Bool {
        directory.configuration.node.trustedProxies.contains { $0.contains(address) }
    }

    /// The list is not split as a whole, because a stranger can make it thousands of hops long.
    private static func removeLastHop(from hops: inout ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let list = hops
        guard let comma = list.lastIndex(of: UInt8(ascii: ",")) else {
            hops = []
            return list
        }
        hops = list[..<comma]
        return list[(comma + 1)...]
    }

    /// Some load balancers add the port, which is ignored; so any default will do.
    private static func address(inHop bytes: ArraySlice<UInt8>) -> IPAddress {
        let hop = String(utf8: bytes).trimmed.printable()
        if let address = IPAddress(hop) { return address }
        return HostPort(hop, defaultPort: 1).flatMap { IPAddress($0.host) } ?? .unspecified
    }
}
