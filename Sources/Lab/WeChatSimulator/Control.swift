import Basics
import KeeperCore

/// A control request that was refused, with its HTTP status.
struct ControlError: Error {
    var status = 400
    let message: String
}

// The control API under /simulator/, for people and for tests in other languages.
extension SimulatedWeChat {
    mutating func control(_ request: SimulatedRequest, at now: Instant) throws(ControlError) -> JSONObject {
        let input = try Parameters(request)
        switch (request.method, request.path.dropFirst("/simulator/".count)) {
        case ("GET", "calls"):
            return [
                "start_unix_ms": startTime.milliseconds, "now_ns": now.inNanoseconds, "last": log.lastSequence,
                "calls": try calls(matching: input).prefix(10_000).map(\.json),
            ]
        case ("GET", "overlaps"):
            let pairs = try calls(matching: input).overlaps.map { first, second -> JSONObject in
                [
                    "appid": first.app, "first": first.sequence, "second": second.sequence,
                    "began_ns": second.start.inNanoseconds,
                ]
            }
            return ["overlaps": pairs]
        case ("GET", "messages"):
            return [
                "delivered": messages.values.reduce(0, +), "messages": JSONObject(messages.map { ($0.key, $0.value) }),
            ]
        case ("GET", "apps"):
            try input.allow("appid")
            let chosen = input["appid"] == nil ? apps.values.sorted { $0.id < $1.id } : [try app(in: input)]
            return [
                "lifetime_ms": lifetime.milliseconds, "overlap_ms": overlap.milliseconds,
                "renewal_window_ms": renewalWindow.milliseconds, "apps": chosen.map { summary(of: $0, at: now) },
            ]
        case ("POST", "apps"), ("PUT", "apps"):
            put(try input.app())
            return ["appid": input["appid"]]
        case ("GET", "verify"), ("GET", "ticket"):
            try input.allow("access_token", "ticket")
            let value = try input.required(input["ticket"] == nil ? "access_token" : "ticket")
            let found = standing(of: value, at: now)
            let remaining = found?.remaining ?? .zero
            return [
                "known": found != nil, input["ticket"] == nil ? "alive" : "usable": remaining > .zero,
                "remaining_ms": remaining.milliseconds, "promised_ms": found?.promised.milliseconds ?? 0,
                "newer": found?.newer, "revoked": found?.isRevoked ?? false, "appid": found?.owner,
                "line": found?.line.name, "fingerprint": fingerprint(value),
            ]
        case ("POST", "revoke"):
            try input.allow("appid", "line")
            let app = try app(in: input)
            let line = try input.choice("line", among: app.tokenLines, by: \.name)
            return ["revoked": revoke(app, on: line.map { [$0] } ?? app.tokenLines).map(fingerprint)]
        case ("POST", "external-rotation"):
            try input.allow("appid")
            return ["fingerprint": fingerprint(issue(for: try app(in: input), on: .classic, at: now).value)]
        case ("POST", "ticket"):
            try input.allow("appid", "type")
            let app = try app(in: input)
            let type = try input.choice("type", among: app.ticketTypes, by: \.rawValue) ?? .jsapi
            return ["fingerprint": fingerprint(issue(for: app, on: .ticket(type), at: now).value)]
        case ("POST", "code"):
            try input.allow("appid", "openid")
            let openid = input["openid"] ?? "user"
            return ["code": issueCode(for: try app(in: input).id, openid: openid, at: now), "openid": openid]
        case ("GET", "code"):
            try input.allow("code")
            let code = users.codes[try input.required("code")]
            return ["known": code != nil, "used": code?.isUsed ?? false, "arrivals": code?.arrivals ?? 0]
        case ("GET", "codes"):
            let used = users.codes.values.count { $0.isUsed }
            return ["issued": users.codes.count, "used": used, "repeated": users.repeatedCodes.count]
        case ("POST", "fault"):
            if input["appid"] != nil { _ = try app(in: input) }
            return ["id": faults.arm(try input.fault())]
        case ("GET", "fault"):
            let list = faults.armed.map { id, fault -> JSONObject in
                [
                    "id": id, "fault": fault.name, "appid": fault.app, "endpoint": fault.endpoint?.rawValue,
                    "remaining": fault.times,
                ]
            }
            return ["faults": list]
        case ("DELETE", "fault"):
            try input.allow("id", "appid", "endpoint")
            let before = faults.armed.count
            faults.armed.removeAll { id, fault in
                input.matches("id", "\(id)") && input.matches("appid", fault.app)
                    && input.matches("endpoint", fault.endpoint?.rawValue)
            }
            return ["cleared": before - faults.armed.count]
        default:
            throw ControlError(status: 404, message: "there is no \(request.method) \(request.path); see docs/drill.md")
        }
    }

    private func app(in input: Parameters) throws(ControlError) -> SimulatedApp {
        let id = try input.required("appid")
        guard let app = apps[id] else {
            throw ControlError(status: 404, message: "unknown app \(id); add it with POST /simulator/apps")
        }
        return app
    }

    private func calls(matching input: Parameters) throws(ControlError) -> [SimulatedCall] {
        try input.allow("since", "appid", "scope")
        let since = try input.number("since") ?? 0
        let scope = try input.choice("scope", among: ["issued", "rotating", "needless"], by: \.self)
        return log.calls.filter { call in
            guard call.sequence > since, input.matches("appid", call.app) else { return false }
            return switch scope {
            case "issued": call.result == .issued
            case "rotating": call.isRotating
            case "needless": call.isNeedless
            default: true
            }
        }
    }

    private func summary(of app: SimulatedApp, at now: Instant) -> JSONObject {
        func describe(_ line: CredentialLine, as field: String) -> JSONObject {
            let last = newest(of: app, on: line)
            return [field: last?.value, "fingerprint": (last?.value).map(fingerprint), "issued": last?.number ?? 0]
        }
        let summary: JSONObject = [
            "appid": app.id, "corporation": app.corporation, "classic_used_today": used(.classic, by: app, at: now),
            "stable_used_today": used(.stable, by: app, at: now), "forced_used_today": used(.forced, by: app, at: now),
            "tickets": app.ticketTypes.map { describe(.ticket($0), as: "ticket").adding(["type": $0.rawValue]) },
        ]
        return summary.adding(JSONObject(app.tokenLines.map { ($0.name, describe($0, as: "access_token")) }))
    }
}

/// The query and the JSON body of a control request, all as text.
private struct Parameters {
    private let values: [String: String]

    /// A JSON string, integer, Boolean or list of strings.
    private struct Value: Decodable {
        let text: String

        init(from decoder: any Decoder) throws {
            let scalar = (try? Int(from: decoder).description) ?? (try? Bool(from: decoder).description)
            text = try scalar ?? (try? String(from: decoder)) ?? [String](from: decoder).joined(separator: ",")
        }
    }

    init(_ request: SimulatedRequest) throws(ControlError) {
        guard let body = request.body.isEmpty ? [:] : request.decodeBody(as: [String: Value?].self) else {
            throw ControlError(message: "the body must be a JSON object of strings, integers, Booleans or lists")
        }
        values = request.query.merging(body.compactMapValues { $0?.text }) { $1 }
    }

    subscript(name: String) -> String? { values[name] }

    func matches(_ name: String, _ value: String?) -> Bool { values[name] == nil || values[name] == value }

    func allow(_ names: String...) throws(ControlError) {
        guard let unknown = values.keys.first(where: { !names.contains($0) }) else { return }
        throw ControlError(message: "unknown parameter \(unknown); expected \(names.joined(separator: ", "))")
    }

    func required(_ name: String) throws(ControlError) -> String {
        guard let value = values[name], !value.isEmpty else { throw ControlError(message: "\(name) is missing") }
        return value
    }

    func number(_ name: String, in range: ClosedRange<Int> = 0...2_000_000_000) throws(ControlError) -> Int? {
        guard let text = values[name] else { return nil }
        if let number = Int(text), range.contains(number) { return number }
        throw ControlError(message: "\(name) is \(text); expected \(range.lowerBound) to \(range.upperBound)")
    }

    func choice<Choice>(
        _ name: String,
        among all: [Choice],
        by label: (Choice) -> String
    ) throws(ControlError) -> Choice? {
        guard let text = values[name] else { return nil }
        if let found = all.first(where: { label($0) == text }) { return found }
        throw ControlError(message: "\(name) is \(text); expected \(all.map(label).joined(separator: ", "))")
    }

    func app() throws(ControlError) -> SimulatedApp {
        try allow(
            "appid",
            "secret",
            "corporation",
            "allow_list",
            "token_length",
            "classic_per_day",
            "stable_per_day",
            "forced_per_day",
            "per_minute",
            "allow_list_guards_login"
        )
        var app = try SimulatedApp(
            id: required("appid"),
            secret: required("secret"),
            corporation: values["corporation"]
        )
        app.allowList = values["allow_list"]?.split(separator: ",").map(String.init) ?? []
        if let wrong = app.allowList.first(where: { Network($0) == nil }) {
            throw ControlError(message: "allow_list has \(wrong); expected 10.0.0.1 or 10.0.0.0/24")
        }
        app.allowListGuardsLogin =
            try choice("allow_list_guards_login", among: [true, false], by: \.description) ?? false
        app.tokenLength = try number("token_length", in: 16...8192) ?? app.tokenLength
        app.classicPerDay = try number("classic_per_day") ?? app.classicPerDay
        app.stablePerDay = try number("stable_per_day") ?? app.stablePerDay
        app.forcedPerDay = try number("forced_per_day") ?? app.forcedPerDay
        app.perMinute = try number("per_minute") ?? app.perMinute
        return app
    }

    func fault() throws(ControlError) -> SimulatedFault {
        try allow(
            "fault",
            "appid",
            "endpoint",
            "times",
            "delay_before_ms",
            "delay_after_ms",
            "processes",
            "errcode",
            "errmsg",
            "status",
            "bytes",
            "interval_ms",
            "body",
            "expires_in"
        )
        let kinds: [(name: String, kind: SimulatedFault.Kind)] = [
            ("delay", .delay), ("hang", .hang), ("lost-answer", .lostAnswer), ("truncated", .truncated),
            ("reset-before", .resetBefore), ("reset-after", .resetAfter),
            ("error", .error(try number("errcode", in: -1...99_999_999) ?? -1, message: values["errmsg"])),
            ("status", .status(try number("status", in: 200...599) ?? 502)), ("html", .status(200)),
            ("huge", .huge(bytes: try number("bytes") ?? 100_000_000)),
            ("drip", .drip(every: .milliseconds(try number("interval_ms") ?? 100))),
            ("expires-in", .expiresIn(values["expires_in"])), ("body", .body(values["body"] ?? "")),
            ("empty", .body("")),
            ("empty-token", .body(#"{"access_token":"","ticket":"","expires_in":7200}"#)),
        ]
        guard let kind = try choice("fault", among: kinds, by: \.name)?.kind else {
            throw ControlError(message: "fault is missing")
        }
        return try SimulatedFault(
            kind,
            app: values["appid"],
            endpoint: choice("endpoint", among: SimulatedEndpoint.allCases, by: \.rawValue),
            times: number("times", in: 1...1_000_000),
            delayBefore: .milliseconds(number("delay_before_ms") ?? 0),
            delayAfter: .milliseconds(number("delay_after_ms") ?? 0),
            processes: choice("processes", among: [true, false], by: \.description)
        )
    }
}

private func fingerprint(_ credential: String) -> String { String(Crypto.sha256(credential.utf8).hex.prefix(12)) }

extension Instant {
    fileprivate var inNanoseconds: Int64 { Int64(sinceOrigin.attoseconds / 1_000_000_000) }
}

extension SimulatedCall {
    fileprivate var json: JSONObject {
        [
            "sequence": sequence, "endpoint": endpoint.rawValue, "appid": app, "forced": isForced, "caller": address,
            "node": node, "fault": fault?.name, "start_ns": start.inNanoseconds, "end_ns": end?.inNanoseconds,
            "start_ms": start.sinceOrigin.milliseconds, "end_ms": end?.sinceOrigin.milliseconds,
            "result": result?.rawValue, "errcode": errcode, "ending": ending?.rawValue,
            "fingerprint": credential.map(fingerprint), "needless": isNeedless,
        ]
    }
}
