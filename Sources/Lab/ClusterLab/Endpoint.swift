import Basics
package import CurlClient

/// A node or a balancer on the loopback, and the key to show it.
package struct Endpoint: Sendable {
    package var port: Int
    package var key: String
    /// The authority to trust; nil for plain HTTP.
    package var caFile: String?

    private static let client = CurlClient(keepsConnections: true)

    /// The base URL, without a trailing slash.
    package var url: String { "\(caFile == nil ? "http" : "https")://127.0.0.1:\(port)" }

    /// Sends a GET; throws if there is no response in time, whatever its status would be.
    package func get(_ target: String, timeout: Duration = .seconds(30)) async throws -> CurlResponse {
        try await send("GET", target, body: [], timeout: timeout)
    }

    /// Posts a JSON object.
    @discardableResult
    package func post(_ target: String, _ fields: [String: String] = [:]) async throws -> CurlResponse {
        try await send("POST", target, body: JSON.encode(fields), timeout: .seconds(30))
    }

    /// Whether a GET is answered with 200 within two seconds.
    package func isOK(_ target: String) async -> Bool { (try? await get(target, timeout: .seconds(2)))?.status == 200 }

    /// The token that is served for an app; nil if the read fails.
    package func token(of app: String) async -> String? { try? await get("/token?appid=\(app)")["access_token"] }

    /// Reports that WeChat refused a token.
    @discardableResult
    package func report(_ token: String?, of app: String) async throws -> CurlResponse {
        try await post("/token/refresh", ["appid": app, "access_token": token ?? ""])
    }

    /// Orders a new token as an operator.
    @discardableResult
    package func order(_ app: String) async throws -> CurlResponse {
        try await post("/operate/refresh", ["appid": app])
    }

    /// Repeats an order, which a cluster may refuse while it settles, until it has had its effect; returns the last answer.
    @discardableResult
    package func order(_ app: String, until isDone: @Sendable () -> Bool) async throws -> CurlResponse? {
        var answer: CurlResponse?
        try await eventually("the order is carried out", every: .milliseconds(500)) {
            if !isDone() { answer = try await order(app) }
            return isDone()
        }
        return answer
    }

    private func send(_ method: String, _ target: String, body: [UInt8], timeout: Duration) async throws -> CurlResponse
    {
        var headers = ["Authorization": "Bearer \(key)"]
        if !body.isEmpty { headers["Content-Type"] = "application/json" }
        let request = try CurlRequest(
            HTTPURL(url + target),
            method: method,
            headers: headers,
            body: body,
            caFile: caFile
        )
        return try await Self.client.send(request, timeout: timeout)
    }
}

extension CurlResponse {
    /// A top-level string, number or Boolean of a JSON body, as text.
    package subscript(field: String) -> String? { JSON.fields(body)?.first { $0.name == field }?.value }
}
