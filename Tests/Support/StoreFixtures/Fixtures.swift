import Basics
import TestSupport
import Testing

@testable import KeeperCore

/// These suites run serially, because all stores in a process share one thread and have a one-second connect timeout.
@Suite(.throttled, .serialized) enum StoreTests {}

let secret = Secret("cluster-secret-0123456789")
let shop = CredentialID(AppID("wxshop"))

// These incarnations are so large that Lua would round both to the same number.
let alice = NodeStatus(name: NodeName("a"), incarnation: .max, address: "http://a:2130")
let bob = NodeStatus(name: NodeName("b"), incarnation: .max - 1, address: "http://b:2130")

/// Returns a Redis key with the test cluster's prefix.
func key(_ name: String) -> String {
    "wxkeeper:{test}:\(name)"
}

func call(_ id: Int64) -> OpenCall {
    OpenCall(id: id, window: .milliseconds(5805))
}

func credential(version: UInt64, token: String = "plain-token") -> Credential {
    Credential(
        version: version,
        epoch: 1,
        token: Token(token),
        fingerprint: Fingerprint("0123456789abcdef"),
        earlier: [],
        lifetime: .seconds(7200),
        fetchedAt: .seconds(1),
        expiresAt: .never,
        tokenType: .classic,
        cause: .due
    )
}

func rejected(_ reason: StoreRejection.RedisReason, command: String? = nil) -> StoreError {
    .rejected(.redis(reason, command: command))
}

extension ContinuousClock.Instant {
    /// A deadline generous enough to expire only on a real failure.
    static var soon: Self { .now + .seconds(20) }
}
