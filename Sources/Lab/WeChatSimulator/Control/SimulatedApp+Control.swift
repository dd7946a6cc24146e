import Basics

extension SimulatedApp {
    /// Reads the app of `POST /simulator/apps`.
    init(_ parameters: ControlParameters) throws(ControlError) {
        try parameters.allowOnly([
            "appid", "secret", "corporation", "allow_list", "token_length", "classic_per_day", "stable_per_day",
            "forced_per_day", "per_minute", "allow_list_guards_login",
        ])
        self.init(
            id: try parameters.required("appid"),
            secret: try parameters.required("secret"),
            corporation: parameters["corporation"]
        )

        allowList = parameters["allow_list"]?.split(separator: ",").map(String.init) ?? []
        for entry in allowList where Network(entry) == nil {
            throw ControlError(message: "allow_list has \(entry); expected 10.0.0.1 or 10.0.0.0/24")
        }
        allowListGuardsLogin = try parameters.flag("allow_list_guards_login") ?? allowListGuardsLogin

        tokenLength = try parameters.number("token_length", in: 16...8192) ?? tokenLength
        classicPerDay = try parameters.number("classic_per_day") ?? classicPerDay
        stablePerDay = try parameters.number("stable_per_day") ?? stablePerDay
        forcedPerDay = try parameters.number("forced_per_day") ?? forcedPerDay
        perMinute = try parameters.number("per_minute") ?? perMinute
    }
}
