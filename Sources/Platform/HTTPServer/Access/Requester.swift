package import Basics
import HTTPTypes
package import KeeperConfiguration
package import Localization
import Synchronization

/// The sender of a request, and a snapshot of the directory from when the request arrived.
package struct Requester: Sendable {
    /// The caller's address, as far as it can be trusted.
    package struct Origin {
        package let address: IPAddress
        /// Whether that address sent an `X-Forwarded-For` header but is not a trusted proxy.
        package let isUntrustedProxy: Bool
    }

    /// The `Forwarded` header that our load balancer configurations set when they overwrite another proxy's
    /// `X-Forwarded-For`.
    package static let lostOriginMark = "for=unknown"

    private static let maxProxies = 16

    package let directory: Directory
    package let connection: Connection
    /// All `X-Forwarded-For` headers joined into one list.
    ///
    /// This is untrusted input. Use `origin` instead.
    package let forwardedFor: String?
    package let attribution = Attribution()
    /// The live directory, which `revocation` uses to check whether the client has since lost access.
    let currentDirectory: CurrentDirectory

    package init(on connection: Connection, forwardedFor: String?, directory: CurrentDirectory) {
        self.connection = connection
        self.forwardedFor = forwardedFor
        self.directory = directory.value
        currentDirectory = directory
    }

    /// The caller's address, behind any trusted proxies.
    package var address: IPAddress { origin.address }

    /// Where the request came from, according to the socket and `X-Forwarded-For`.
    ///
    /// Each proxy appends the address that it saw. So we walk the list from the end, and stop at the first address that
    /// is not a trusted proxy.
    ///
    /// If a proxy on another machine saw a loopback address, the caller is on that machine and gets the proxy's
    /// address. It does not inherit the proxy's trust.
    package var origin: Origin {
        var address = connection.peerAddress
        guard let forwardedFor else { return Origin(address: address, isUntrustedProxy: false) }
        guard !forwardedFor.isEmpty else { return Origin(address: address, isUntrustedProxy: true) }

        var hops = ArraySlice(forwardedFor.utf8)
        var hop = address
        var proxyCount = 0
        while !hops.isEmpty {
            guard proxyCount < Self.maxProxies else { return Origin(address: .unspecified, isUntrustedProxy: true) }
            guard isTrustedProxy(hop) else { return Origin(address: address, isUntrustedProxy: true) }
            hop = Self.address(inHop: Self.removeLastHop(from: &hops))
            let isOnRemoteProxy = hop.isLoopback && !address.isLoopback
            if !isOnRemoteProxy {
                address = hop
            }
            proxyCount += 1
        }
        return Origin(address: address, isUntrustedProxy: false)
    }

    /// Whether the peer and every hop in `X-Forwarded-For` have private addresses.
    ///
    /// This includes the hops that untrusted proxies report, since a forged hop can only make the result false.
    var hasOnlyPrivateHops: Bool {
        var hops = ArraySlice((forwardedFor ?? "").utf8)
        for _ in 0..<Self.maxProxies where !hops.isEmpty {
            guard Self.address(inHop: Self.removeLastHop(from: &hops)).isPrivate else { return false }
        }
        return hops.isEmpty && connection.peerAddress.isPrivate
    }

    /// Looks up the client that owns a key, or returns nil if the key is unknown or has expired.
    package func holder(ofKey key: String) -> Directory.KeyHolder? {
        guard let holder = directory.holderIncludingExpired(ofKey: key), !rejectIfExpired(holder.key) else {
            attribution.claims.withLock { $0.rejectedKey = Secret(key) }
            return nil
        }
        return holder
    }

    /// Accepts a key, or else the AppSecret of a requested app that allows it.
    ///
    /// - Throws: 401 with the message `unknown` if it is neither, or an error from `accept(as:)`.
    package func authenticate(
        _ secret: String,
        orAppSecretOf isRequested: (App) -> Bool = { _ in false },
        unknown: @autoclosure () -> Message
    ) throws(APIError) -> Directory.KeyHolder {
        let holder =
            holder(ofKey: secret)
            ?? directory.apps(acceptingSecret: secret).first(where: isRequested).flatMap(Directory.KeyHolder.init)
        guard let holder else {
            try directory.requireComplete()
            throw APIError(.unauthorized, unknown())
        }
        try accept(as: holder)
        return holder
    }

    /// Returns whether the key has expired.
    ///
    /// Attempts to use an expired key are recorded, so that the console can show who is still using it.
    package func rejectIfExpired(_ key: Client.Key) -> Bool {
        guard key.hasExpired else { return false }
        attribution.update { $0.keyDigest = key.digest }
        return true
    }

    /// Accepts the request as coming from the client whose key or pass it carries.
    ///
    /// Every way to authenticate ends here, so a check that applies to all callers belongs here:
    /// - `authenticate`, for a key or an AppSecret in a parameter.
    /// - `Gatekeeper`, for the `Authorization` header or the session on our own routes.
    /// - `CallerAuthenticator`, for a pass or a key in a gateway call or on WeChat's ticket paths.
    ///
    /// Keyless calls, and ticket reads that use the app's real token, have no client and never get here.
    /// - Throws: 403 if the client is suspended or has expired, or its `from` setting excludes the caller's address.
    ///   Also the `revocation`, if there is one.
    package func accept(as holder: Directory.KeyHolder) throws(APIError) {
        let client = holder.client
        // Most clients have no `from` setting, so skip the cost of resolving the address.
        guard client.networks.isEmpty || client.mayConnect(from: address) else {
            attribution.update { $0.client = client.id }
            throw client.rejection(.addressNotAllowed(client: client.id, address: address))
        }
        connection.recordUse(by: client)
        attribution.update { details in
            details.client = client.id
            details.keyDigest = holder.key.digest
        }
        if let inactivity = client.inactivity { throw inactivity }
        // A key in the body may arrive long after the `directory` snapshot was taken.
        if currentDirectory.value !== directory {
            try confirmAccess()
        }
    }

    private func isTrustedProxy(_ address: IPAddress) -> Bool {
        directory.configuration.node.trustedProxies.contains { $0.contains(address) }
    }

    /// Removes one hop at a time instead of splitting the list, because an attacker can make it thousands of hops long.
    private static func removeLastHop(from hops: inout ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let list = hops
        guard let comma = list.lastIndex(of: UInt8(ascii: ",")) else {
            hops = []
            return list
        }
        hops = list[..<comma]
        return list[(comma + 1)...]
    }

    /// Parses a hop's address.
    ///
    /// Some load balancers append a port. It is discarded, so the value of `defaultPort` does not matter.
    private static func address(inHop bytes: ArraySlice<UInt8>) -> IPAddress {
        let hop = String(utf8: bytes).trimmed.printable()
        if let address = IPAddress(hop) { return address }
        return HostPort(hop, defaultPort: 1).flatMap { IPAddress($0.host) } ?? .unspecified
    }
}
