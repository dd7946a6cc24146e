import Basics

extension SimulatedApp {
    /// Parses the app in a `POST /simulator/apps` request.
    init(_ parameters: ControlParameters) throws(ControlError) {
        try parameters.allowOnly([
            "appid", "secret", "corporation", "allow_list", "token_length", "classic_per_day", "stable_per_day",
            "forced_per_day", "per_minute", "allow_list_guards_login", "calls_per_day", "unsubscribed",
        ])
        self.init(
            id: try parameters.required("appid"),
            secret: try parameters.required("secret"),
            corporation: parameters["corporation"]
        )

        allowList = parameters["allow_list"]?.split(separator: ",").map(String.init) ?? []
        for entry in allowList where Network(entry) == nil {
            throw ControlError(message: "invalid allow_list entry \(entry); expected 10.0.0.1 or 10.0.0.0/24")
        }
        allowListAppliesToLogins = try parameters.flag("allow_list_guards_login") ?? allowListAppliesToLogins

        tokenLength = try parameters.number("token_length", in: 16...8192) ?? tokenLength
        classicPerDay = try parameters.number("classic_per_day") ?? classicPerDay
        stablePerDay = try parameters.number("stable_per_day") ?? stablePerDay
        forcedPerDay = try parameters.number("forced_per_day") ?? forcedPerDay
        perMinute = try parameters.number("per_minute") ?? perMinute
        callsPerDay.merge(try Self.quotas(parameters["calls_per_day"] ?? "")) { _, given in given }
        unsubscribedUsers = Set(parameters["unsubscribed"]?.split(separator: ",").map(String.init) ?? [])
    }

    /// Parses `PATH:NUMBER,PATH:NUMBER`.
    private static func quotas(_ text: String) throws(ControlError) -> [String: Int] {
        var quotas: [String: Int] = [:]
        for entry in text.split(separator: ",") {
            let parts = entry.split(separator: ":")
            guard parts.count == 2, parts[0].hasPrefix("/"), let limit = UInt32(parts[1]) else {
                throw ControlError(
                    message: "invalid calls_per_day entry \(entry); expected /cgi-bin/message/custom/send:100"
                )
            }
            quotas[String(parts[0])] = Int(limit)
        }
        return quotas
    }
}
