import Basics
package import KeeperCore
package import Localization
package import RedisClient
package import Storage

/// The results of the Redis checks in `wxkeeper check --live`.
///
/// The checks only write to scratch keys, and delete them afterwards.
package struct RedisInspection: Sendable {
    /// Whether a cluster's lease is held.
    package enum ClusterState: Sendable {
        case running
        case stopped
    }

    /// Why a node could not work with this Redis.
    package struct Failure: Error, Sendable {
        /// The same error that a running node would report.
        package let error: StoreError
        /// Redis's own error text, in printable ASCII and without passwords, or nil if Redis sent none.
        package let reply: String?
    }

    /// The server's version, or nil if it does not report one.
    package private(set) var version: String?
    /// The `host:port` that responded.
    package private(set) var address = ""
    /// The shortest time that a simple command took.
    package private(set) var roundTrip = Duration.zero
    /// Settings that should be changed.
    package private(set) var warnings: [Message] = []
    /// False if rotating calls need a replica, and none acknowledges writes.
    package private(set) var canRotateTokens = true
    /// Set if a cluster with the same name uses a different secret.
    package private(set) var clusterWithDifferentSecret: ClusterState?

    /// Runs every script as a node would.
    ///
    /// `timeout` applies to each script separately.
    package init(
        cluster: String,
        route: RedisRoute,
        keyring: Keyring,
        hasMirrors: Bool,
        timeout: Duration
    ) async throws(Failure) {
        let check = RedisCheck(cluster: cluster, route: route, keyring: keyring, timeout: timeout)

        var failure: Failure?
        do {
            try await runChecks(in: check, hasMirrors: hasMirrors)
            if route.discoversMaster {
                try await checkReplicas(in: check)
            } else {
                let shardCount = try await check.countShards()
                if shardCount == 1 {
                    warnings.append(.redisClusterAtFixedAddress)
                } else if shardCount > 1 {
                    // This server has our slot for now, but nodes would not follow it to the next one.
                    failure = Failure(error: .rejected(.redis(.clusterMode)), reply: nil)
                }
            }
        } catch {
            failure = Failure(error, on: route)
        }

        do {
            try await check.removeKeys()
        } catch {
            failure = failure ?? Failure(error, on: route)
        }
        await check.runner.close()

        if let failure { throw failure }
    }

    private mutating func checkReplicas(in check: RedisCheck) async throws(RedisError) {
        let count = try await check.countReplicas()
        canRotateTokens = count > 0
        if count < RedisCheck.wantedReplicas {
            warnings.append(.redisNeedsReplicas(found: count))
        }
    }

    private mutating func runChecks(in check: RedisCheck, hasMirrors: Bool) async throws(RedisError) {
        try await check.runProtocol()
        try await check.runHistory()
        try await check.runRegistry()
        try await check.runRepairs()
        if hasMirrors {
            try await check.runMirror()
        }

        let info = try await check.runner.serverInfo()
        version = info.version
        address = try await check.connection().endpoint.address
        roundTrip = try await check.measureRoundTrip()

        if let warning = info.warning(hasMirrors: hasMirrors) {
            warnings.append(warning)
        }
        if await check.isSubscriptionDenied() {
            warnings.append(.redisWithoutSubscribe)
        }
        clusterWithDifferentSecret = try await check.findClusterWithDifferentSecret()
    }
}

extension RedisInspection.Failure {
    private static let maxReplyBytes = 1000

    fileprivate init(_ error: RedisError, on route: RedisRoute) {
        self.error = StoreError(error)
        reply = Self.errorText(behind: error).map { Self.sanitized($0, on: route) }
    }

    /// Extracts the text of Redis's error reply, even if it is wrapped in a connection error.
    private static func errorText(behind error: RedisError) -> String? {
        switch error {
        case .errorReply(let text): text.reveal()
        case .cannotConnect(_, let cause), .noSentinel(let cause), .noClusterServer(let cause): errorText(behind: cause)
        default: nil
        }
    }

    /// Removes the arguments that Redis quotes for an unknown command, and our passwords wherever else they appear.
    private static func sanitized(_ errorText: String, on route: RedisRoute) -> String {
        var text = errorText.printable(limit: maxReplyBytes)
        if let arguments = text.firstRange(of: ", with args beginning with") {
            text.removeSubrange(arguments.lowerBound...)
        }
        let passwords = route.endpoints.compactMap { $0.password?.reveal() }
        return text.redacting(passwords)
    }
}
