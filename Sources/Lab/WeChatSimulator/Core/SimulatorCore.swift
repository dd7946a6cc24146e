import Basics
import KeeperCore

/// A model of WeChat and WeCom that behaves as documented, and misbehaves on demand.
///
/// It does no I/O and never reads the clock; `SimulatorServer` handles both. Each call goes through three steps
/// (`arrive`, `process` and `finish`), so that faults can insert delays between them. Third-party platforms are not
/// simulated.
struct SimulatorCore: Sendable {
    /// The Unix time of `Instant.origin`.
    let startTime: Duration
    var apps = SimulatedApps()
    var issuer: CredentialIssuer
    var logins: SimulatedLogins
    var quotas = QuotaLedger()
    var faults = ArmedFaults()
    /// How many times each message was delivered.
    var messages: [String: Int] = [:]
    private(set) var log = SimulatedCallLog()
    private var random: SplitMix64

    /// Creates a simulator without apps.
    ///
    /// The same seed produces the same tokens.
    init(lifetime: Duration, overlap: Duration, seed: UInt64, startTime: Duration = .zero) {
        var random = SplitMix64(seed: seed)
        self.issuer = CredentialIssuer(lifetime: lifetime, overlap: overlap, seed: random.next())
        self.logins = SimulatedLogins(tokenLifetime: lifetime, seed: random.next())
        self.random = random
        self.startTime = startTime
    }

    /// Logs a request and picks the fault that applies to it.
    mutating func arrive(_ request: SimulatedRequest, at now: Instant) -> SimulatedCall {
        let app = appID(of: request, at: now)
        let call = SimulatedCall(
            sequence: log.lastSequence + 1,
            endpoint: request.endpoint,
            app: app,
            address: request.address,
            node: request.node,
            isForced: request.tokenParameters?.forceRefresh ?? false,
            fault: faults.takeMatch(app: app, endpoint: request.endpoint, node: request.node),
            start: now,
            credential: request.query["access_token"]
        )
        log.append(call)

        if let code = request.loginCode {
            logins.countArrival(of: code)
        }
        return call
    }

    /// Executes the call, unless its fault prevents that.
    mutating func process(_ request: SimulatedRequest, as arrived: SimulatedCall, at now: Instant) -> SimulatedReply {
        var call = arrived
        var reply = SimulatedReply.json([:])

        if call.takesEffect {
            do {
                reply = try respond(to: request, call: &call, at: now)
            } catch {
                call.result = .rejected
                call.errcode = error.rawValue
                reply = errorReply(errcode: error.rawValue, to: call, at: now)
            }
        }

        if case .error(let errcode, let message) = call.fault?.kind {
            reply = errorReply(errcode: errcode, message: message, to: call, at: now)
            // If the call took effect anyway, the log shows that effect rather than what the caller was told.
            if call.result == nil {
                call.result = .rejected
                call.errcode = errcode
            }
        }

        log.recordEffect(of: call, at: now)
        return reply
    }

    /// Records that the caller has stopped waiting.
    mutating func finish(_ sequence: Int, as ending: SimulatedCall.Ending, at now: Instant) {
        log.recordEnding(ending, of: sequence, at: now)
    }

    /// Whether a call is meant for WeCom.
    ///
    /// Both hosts are simulated at one address. If they share a path, the token determines which one is meant.
    func isForWeCom(_ call: SimulatedCall) -> Bool {
        switch call.endpoint {
        case .token, .stableToken, .ticket:
            return false
        case .weComToken, .corporationTicket, .agentTicket, .robot, .robotUpload:
            return true
        default:
            guard let id = call.app, let app = apps.byID[id] else { return false }
            return app.isWeCom
        }
    }

    func unixSeconds(at now: Instant) -> Int64 { (startTime + now.sinceOrigin).wholeSeconds }

    /// Returns the app that a request is logged under, whether or not the request will be accepted.
    private func appID(of request: SimulatedRequest, at now: Instant) -> String? {
        switch request.endpoint {
        case .token, .stableToken:
            return request.tokenParameters?.appid
        case .weComToken:
            // With a wrong secret the app is unknown, so fall back to the corpid.
            let app = try? apps.authenticateWeComTokenRequest(request)
            return app?.id ?? request.tokenParameters?.appid
        case .session, .userToken, .userTokenRefresh:
            return request.query["appid"]
        default:
            guard let token = request.query["access_token"] else { return nil }
            return issuer.state(of: token, at: now)?.owner
        }
    }

    /// Builds an error response whose `errmsg` ends with WeChat's request id or WeCom's hint.
    private mutating func errorReply(
        errcode: Int,
        message: String? = nil,
        to call: SimulatedCall,
        at now: Instant
    ) -> SimulatedReply {
        let isWeCom = isForWeCom(call)
        let usualMessage = SimulatedError(rawValue: errcode)?.message(for: call.address, isWeCom: isWeCom)
        var errmsg = message ?? usualMessage ?? "system error"

        let time = unixSeconds(at: now)
        if isWeCom {
            errmsg += ", hint: [\(time)\(random.next() >> 16)], from ip: \(call.address)"
            errmsg += ", more info at https://open.work.weixin.qq.com/devtool/query?e=\(errcode)"
        } else {
            errmsg += " rid: \(String(time, radix: 16))-\(random.hexDigits(count: 8))-\(random.hexDigits(count: 8))"
        }
        return .json(["errcode": errcode, "errmsg": errmsg])
    }
}
