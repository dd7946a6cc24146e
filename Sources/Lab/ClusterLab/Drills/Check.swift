import CurlClient
import WeChatSimulator

/// A request that a drill repeats, and that must succeed unless a ``FaultPeriod`` excuses it.
package struct Check: Sendable {
    /// The request's path, for the report.
    let name: String
    var perSecond = 4
    /// Sends the request once, and returns whether the response was correct.
    let send: @Sendable (LabClient, _ timeout: Duration) async throws -> Bool

    /// Exchanges a new login code.
    static func login(to app: String, in cluster: Cluster) -> Check {
        Check(name: "/sns/jscode2session", perSecond: 2) { client, timeout in
            let key = cluster.plan.callerKey
            let code = cluster.wechat.issueCode(for: app)
            let target = "/sns/jscode2session?appid=\(app)&secret=\(key)&grant_type=authorization_code&js_code=\(code)"
            return try await client.using(key: key).get(target, timeout: timeout)["session_key"] != nil
        }
    }

    /// Reads a token as an SDK does.
    ///
    /// Errors on this path have status 200, so the balancer does not retry them.
    static func dropInRead(of app: String, in cluster: Cluster) -> Check {
        Check(name: "/cgi-bin/token") { client, timeout in
            let target = "/cgi-bin/token?grant_type=client_credential&appid=\(app)&secret=\(client.key)"
            return cluster.wechat.isAlive(try await client.get(target, timeout: timeout)["access_token"] ?? "")
        }
    }

    /// Reports an invalid token, and expects a valid one.
    static func report(_ token: String, of app: String, in cluster: Cluster) -> Check {
        Check(name: "/token/refresh") { client, _ in
            cluster.wechat.isAlive(try await client.report(token, of: app)["access_token"] ?? "")
        }
    }

    /// Expects a read to succeed with the new key, and to be rejected with the old one.
    static func keys(old: String, new: String, reading app: String) -> Check {
        Check(name: "/token") { client, timeout in
            let withOld = try await client.using(key: old).get("/token?appid=\(app)", timeout: timeout)
            let withNew = try await client.using(key: new).get("/token?appid=\(app)", timeout: timeout)
            return withOld.status == 401 && withNew.status == 200
        }
    }

    /// Pushes a message with the subscriber's keys, and expects it to arrive there before the timeout.
    static func delivery(to subscriber: SimulatedSubscriber, through front: LabClient) -> Check {
        Check(name: "/callback") { _, timeout in
            let url = "\(front.url)/callback/\(subscriber.keys.receiver)"
            let message = SimulatedPusher.text("message \(UInt64.random(in: 0 ... .max))")
            _ = try await SimulatedPusher(url: url, keys: subscriber.keys, caFile: front.caFile).push(message)
            try await eventually("the event arrives", within: timeout, every: .milliseconds(200)) {
                subscriber.messages.contains(message)
            }
            return true
        }
    }

    /// Pushes once, on a new connection.
    static func pushes(to load: CallbackLoad) -> Check {
        Check(name: "/callback") { _, _ in
            let options = SimulatedPusher.Options {
                $0.attempts = 1
                $0.usesKeepAlive = false
            }
            return try await load.pushOne(options).isAcknowledged
        }
    }
}
