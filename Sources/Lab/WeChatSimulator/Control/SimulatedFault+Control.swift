extension SimulatedFault {
    /// The names of faults in the control API.
    ///
    /// `html`, `empty` and `empty-token` are shorthands for `status` and `body`.
    enum ControlName: String, CaseIterable {
        case delay
        case hang
        case lostResponse = "lost-response"
        case truncated
        case resetBefore = "reset-before"
        case resetAfter = "reset-after"
        case error
        case status
        case html
        case huge
        case drip
        case expiresIn = "expires-in"
        case body
        case empty
        case emptyToken = "empty-token"
    }

    /// Parses the fault in a `POST /simulator/fault` request.
    init(_ parameters: ControlParameters) throws(ControlError) {
        try parameters.allowOnly([
            "fault", "appid", "endpoint", "times", "delay_before_ms", "delay_after_ms", "processes", "errcode",
            "errmsg", "status", "bytes", "interval_ms", "body", "expires_in",
        ])
        self.init(
            try Self.kind(from: parameters),
            app: parameters["appid"],
            endpoint: try parameters.choice("endpoint", of: SimulatedEndpoint.self),
            times: try parameters.number("times", in: 1...1_000_000),
            delayBefore: .milliseconds(try parameters.number("delay_before_ms") ?? 0),
            delayAfter: .milliseconds(try parameters.number("delay_after_ms") ?? 0),
            takesEffect: try parameters.flag("processes")
        )
    }

    var controlName: ControlName {
        switch kind {
        case .delay: .delay
        case .hang: .hang
        case .lostResponse: .lostResponse
        case .resetBefore: .resetBefore
        case .resetAfter: .resetAfter
        case .error: .error
        case .status: .status
        case .truncated: .truncated
        case .huge: .huge
        case .drip: .drip
        case .body: .body
        case .expiresIn: .expiresIn
        }
    }

    private static func kind(from parameters: ControlParameters) throws(ControlError) -> Kind {
        let errcode = try parameters.number("errcode", in: -1...99_999_999) ?? -1
        let status = try parameters.number("status", in: 200...599) ?? 502
        let bytes = try parameters.number("bytes") ?? 100_000_000
        let interval = Duration.milliseconds(try parameters.number("interval_ms") ?? 100)
        guard let name = try parameters.choice("fault", of: ControlName.self) else {
            throw ControlError(message: "fault is missing")
        }

        switch name {
        case .delay: return .delay
        case .hang: return .hang
        case .lostResponse: return .lostResponse
        case .truncated: return .truncated
        case .resetBefore: return .resetBefore
        case .resetAfter: return .resetAfter
        case .error: return .error(errcode, message: parameters["errmsg"])
        case .status: return .status(status)
        case .html: return .status(200)
        case .huge: return .huge(bytes: bytes)
        case .drip: return .drip(every: interval)
        case .expiresIn: return .expiresIn(parameters["expires_in"])
        case .body: return .body(parameters["body"] ?? "")
        case .empty: return .body("")
        case .emptyToken: return .body(#"{"access_token":"","ticket":"","expires_in":7200}"#)
        }
    }
}
