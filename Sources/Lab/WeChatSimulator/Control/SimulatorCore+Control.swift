import Basics
import KeeperCore

// The control API is for manual use and for tests in other languages. See docs/internals/laboratory.md.
extension SimulatorCore {
    static let controlPrefix = "/simulator/"
    private static let maxListedCalls = 10_000

    mutating func control(_ request: SimulatedRequest, at now: Instant) throws(ControlError) -> OrderedJSON {
        let parameters = try ControlParameters(request)
        let resource = request.path.dropFirst(Self.controlPrefix.count)

        switch (request.method, resource) {
        case ("GET", "calls"): return try listCalls(parameters, at: now)
        case ("GET", "overlaps"): return try listOverlaps(parameters)
        case ("GET", "messages"): return listMessages()
        case ("GET", "apps"): return try listApps(parameters, at: now)
        case ("POST", "apps"), ("PUT", "apps"): return try putApp(parameters)
        case ("GET", "verify"), ("GET", "ticket"): return try verify(parameters, at: now)
        case ("POST", "revoke"): return try revoke(parameters)
        case ("POST", "external-rotation"): return try rotateExternally(parameters, at: now)
        case ("POST", "ticket"): return try replaceTicket(parameters, at: now)
        case ("POST", "code"): return try issueCode(parameters, at: now)
        case ("GET", "code"): return try describeCode(parameters)
        case ("GET", "codes"): return countCodes()
        case ("POST", "fault"): return try armFault(parameters)
        case ("GET", "fault"): return listFaults()
        case ("DELETE", "fault"): return try clearFaults(parameters)
        default:
            let message = "unknown endpoint \(request.method) \(request.path); see docs/internals/laboratory.md"
            throw ControlError(httpStatus: 404, message: message)
        }
    }

    // MARK: Calls and messages

    private enum CallScope: String, CaseIterable {
        case issued, rotating, needless

        func contains(_ call: SimulatedCall) -> Bool {
            switch self {
            case .issued: call.result == .issued
            case .rotating: call.isRotating
            case .needless: call.isUnnecessary
            }
        }
    }

    private func listCalls(_ parameters: ControlParameters, at now: Instant) throws(ControlError) -> OrderedJSON {
        let calls = try calls(matching: parameters).prefix(Self.maxListedCalls)
        return [
            "start_unix_ms": startTime.milliseconds,
            "now_ns": nanoseconds(now),
            "last": log.lastSequence,
            "calls": calls.map(describe),
        ]
    }

    private func listOverlaps(_ parameters: ControlParameters) throws(ControlError) -> OrderedJSON {
        let overlaps = try calls(matching: parameters).overlaps.map { overlap -> OrderedJSON in
            [
                "appid": overlap.first.app,
                "first": overlap.first.sequence,
                "second": overlap.second.sequence,
                "began_ns": nanoseconds(overlap.second.start),
            ]
        }
        return ["overlaps": overlaps]
    }

    private func listMessages() -> OrderedJSON {
        ["delivered": messages.values.reduce(0, +), "messages": OrderedJSON(messages)]
    }

    private func calls(matching parameters: ControlParameters) throws(ControlError) -> [SimulatedCall] {
        try parameters.allowOnly(["since", "appid", "scope"])
        let since = try parameters.number("since") ?? 0
        let calls = log.calls.filter { $0.sequence > since && parameters.matches("appid", $0.app) }

        guard let scope = try parameters.choice("scope", of: CallScope.self) else { return calls }
        return calls.filter(scope.contains)
    }

    private func describe(_ call: SimulatedCall) -> OrderedJSON {
        [
            "sequence": call.sequence,
            "endpoint": call.endpoint.rawValue,
            "appid": call.app,
            "forced": call.isForced,
            "caller": call.address,
            "node": call.node,
            "fault": call.fault?.controlName.rawValue,
            "start_ns": nanoseconds(call.start),
            "end_ns": call.end.map(nanoseconds),
            "start_ms": call.start.sinceOrigin.milliseconds,
            "end_ms": call.end?.sinceOrigin.milliseconds,
            "result": call.result?.rawValue,
            "errcode": call.errcode,
            "ending": call.ending?.rawValue,
            "fingerprint": call.credential.map(fingerprint),
            "needless": call.isUnnecessary,
        ]
    }

    // MARK: Apps

    private func listApps(_ parameters: ControlParameters, at now: Instant) throws(ControlError) -> OrderedJSON {
        try parameters.allowOnly(["appid"])
        let chosen: [SimulatedApp]
        if parameters["appid"] == nil {
            chosen = apps.byID.values.sorted { $0.id < $1.id }
        } else {
            chosen = [try app(namedIn: parameters)]
        }
        return [
            "lifetime_ms": issuer.lifetime.milliseconds,
            "overlap_ms": issuer.overlap.milliseconds,
            "renewal_window_ms": issuer.renewalWindow.milliseconds,
            "apps": chosen.map { summary(of: $0, at: now) },
        ]
    }

    private mutating func putApp(_ parameters: ControlParameters) throws(ControlError) -> OrderedJSON {
        let app = try SimulatedApp(parameters)
        apps.put(app)
        return ["appid": app.id]
    }

    private func app(namedIn parameters: ControlParameters) throws(ControlError) -> SimulatedApp {
        let id = try parameters.required("appid")
        guard let app = apps.byID[id] else {
            throw ControlError(httpStatus: 404, message: "unknown app \(id); add it with POST /simulator/apps")
        }
        return app
    }

    private func summary(of app: SimulatedApp, at now: Instant) -> OrderedJSON {
        let tickets = app.ticketTypes.map { type in
            describeNewest(.ticket(type), of: app).adding(["type": type.rawValue])
        }
        var summary: OrderedJSON = [
            "appid": app.id,
            "corporation": app.corporation,
            "classic_used_today": quotas.used(.classicPerDay, by: app, at: now),
            "stable_used_today": quotas.used(.stablePerDay, by: app, at: now),
            "forced_used_today": quotas.used(.forcedPerDay, by: app, at: now),
            "tickets": tickets,
        ]
        for type in app.tokenTypes {
            summary.append(type.name, describeNewest(type, of: app))
        }
        return summary
    }

    private func describeNewest(_ type: TokenType, of app: SimulatedApp) -> OrderedJSON {
        guard let newest = issuer.newest(type, of: app) else { return ["issued": 0] }
        let field = type.isTicket ? "ticket" : "access_token"
        return [field: newest.value, "fingerprint": fingerprint(newest.value), "issued": newest.number]
    }

    // MARK: Tokens and tickets

    private func verify(_ parameters: ControlParameters, at now: Instant) throws(ControlError) -> OrderedJSON {
        try parameters.allowOnly(["access_token", "ticket"])
        let isTicket = parameters["ticket"] != nil
        let value = try parameters.required(isTicket ? "ticket" : "access_token")
        let state = issuer.state(of: value, at: now)

        let resultField = isTicket ? "usable" : "alive"
        return [
            "known": state != nil,
            resultField: state?.isAlive ?? false,
            "remaining_ms": state?.remaining.milliseconds ?? 0,
            "promised_ms": state?.nominalRemaining.milliseconds ?? 0,
            "newer": state?.successorCount,
            "revoked": state?.isRevoked ?? false,
            "appid": state?.owner,
            "type": state?.type.name,
            "fingerprint": fingerprint(value),
        ]
    }

    private mutating func revoke(_ parameters: ControlParameters) throws(ControlError) -> OrderedJSON {
        try parameters.allowOnly(["appid", "type"])
        let app = try app(namedIn: parameters)
        var types = app.tokenTypes
        if let chosen = try parameters.choice("type", among: types, by: \.name) {
            types = [chosen]
        }
        let tokens = issuer.revoke(types, of: app)
        return ["revoked": tokens.map(fingerprint)]
    }

    private mutating func rotateExternally(
        _ parameters: ControlParameters,
        at now: Instant
    ) throws(ControlError) -> OrderedJSON {
        try parameters.allowOnly(["appid"])
        let app = try app(namedIn: parameters)
        let token = issuer.issue(.classic, to: app, at: now)
        return ["fingerprint": fingerprint(token.value)]
    }

    private mutating func replaceTicket(
        _ parameters: ControlParameters,
        at now: Instant
    ) throws(ControlError) -> OrderedJSON {
        try parameters.allowOnly(["appid", "type"])
        let app = try app(namedIn: parameters)
        let type = try parameters.choice("type", among: app.ticketTypes, by: \.rawValue) ?? .jsapi
        let ticket = issuer.issue(.ticket(type), to: app, at: now)
        return ["fingerprint": fingerprint(ticket.value)]
    }

    // MARK: Login codes

    private mutating func issueCode(
        _ parameters: ControlParameters,
        at now: Instant
    ) throws(ControlError) -> OrderedJSON {
        try parameters.allowOnly(["appid", "openid"])
        let app = try app(namedIn: parameters)
        let openid = parameters["openid"] ?? "user"
        let code = logins.issueCode(for: app.id, openid: openid, at: now)
        return ["code": code, "openid": openid]
    }

    private func describeCode(_ parameters: ControlParameters) throws(ControlError) -> OrderedJSON {
        try parameters.allowOnly(["code"])
        guard let code = logins.codes[try parameters.required("code")] else {
            return ["known": false, "used": false, "arrivals": 0]
        }
        return ["known": true, "used": code.isUsed, "arrivals": code.arrivals]
    }

    private func countCodes() -> OrderedJSON {
        [
            "issued": logins.codes.count,
            "used": logins.codes.values.count(where: \.isUsed),
            "repeated": logins.repeatedCodes.count,
        ]
    }

    // MARK: Faults

    private mutating func armFault(_ parameters: ControlParameters) throws(ControlError) -> OrderedJSON {
        if parameters["appid"] != nil {
            // Reject a fault for an unknown app, since it would never trigger.
            _ = try app(namedIn: parameters)
        }
        let id = faults.arm(try SimulatedFault(parameters))
        return ["id": id]
    }

    private func listFaults() -> OrderedJSON {
        let list = faults.entries.map { entry -> OrderedJSON in
            [
                "id": entry.id,
                "fault": entry.fault.controlName.rawValue,
                "appid": entry.fault.app,
                "endpoint": entry.fault.endpoint?.rawValue,
                "remaining": entry.fault.remaining,
            ]
        }
        return ["faults": list]
    }

    private mutating func clearFaults(_ parameters: ControlParameters) throws(ControlError) -> OrderedJSON {
        try parameters.allowOnly(["id", "appid", "endpoint"])
        let countBefore = faults.entries.count
        faults.entries.removeAll { entry in
            parameters.matches("id", String(entry.id))
                && parameters.matches("appid", entry.fault.app)
                && parameters.matches("endpoint", entry.fault.endpoint?.rawValue)
        }
        return ["cleared": countBefore - faults.entries.count]
    }
}

/// Returns the first 12 hex digits of the credential's SHA-256 hash.
///
/// This identifies the credential without revealing it.
private func fingerprint(_ credential: String) -> String {
    String(Crypto.sha256(credential.utf8).hex.prefix(12))
}

private func nanoseconds(_ instant: Instant) -> Int64 {
    Int64(instant.sinceOrigin.attoseconds / 1_000_000_000)
}
