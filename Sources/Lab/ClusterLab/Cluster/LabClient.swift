import Basics
package import CurlClient

/// An HTTP client for one node or balancer on the loopback interface.
///
/// Requests throw if no response arrives in time, but never because of the status code.
package struct LabClient: Sendable {
    private static let sharedCurl = CurlClient(usesKeepAlive: true)

    package var port: Int
    /// The client key that every request carries.
    package var key: String
    /// The CA file to trust, or nil for plain HTTP.
    package var caFile: String?
    /// Holds the keep-alive connections.
    var curl = sharedCurl

    /// The base URL, without a trailing slash.
    package var url: String {
        let scheme = caFile == nil ? "http" : "https"
        return "\(scheme)://127.0.0.1:\(port)"
    }

    package func get(_ target: String, timeout: Duration = .seconds(30)) async throws -> CurlResponse {
        try await send("GET", target, body: [], timeout: timeout)
    }

    /// Posts `fields` as a JSON object.
    @discardableResult
    package func post(_ target: String, _ fields: [String: String] = [:]) async throws -> CurlResponse {
        try await send("POST", target, body: JSON.encode(fields), timeout: .seconds(30))
    }

    /// Sends a request with any method and `json` as its body.
    @discardableResult
    package func send(
        _ method: String,
        _ target: String,
        json: String = "",
        headers: [String: String] = [:],
        timeout: Duration = .seconds(30)
    ) async throws -> CurlResponse {
        try await send(method, target, body: Array(json.utf8), headers: headers, timeout: timeout)
    }

    /// Returns a client for the same server that uses a different key.
    package func using(key: String) -> LabClient {
        LabClient(port: port, key: key, caFile: caFile, curl: curl)
    }

    /// Whether a GET returns 200 within two seconds.
    package func isOK(_ target: String) async -> Bool {
        let response = try? await get(target, timeout: .seconds(2))
        return response?.status == 200
    }

    /// Returns the token that is served for an app, or nil if the read fails.
    package func token(of app: String, timeout: Duration = .seconds(30)) async -> String? {
        try? await get("/token?appid=\(app)", timeout: timeout)["access_token"]
    }

    /// Reports that WeChat rejected a token.
    @discardableResult
    package func report(_ token: String?, of app: String) async throws -> CurlResponse {
        try await post("/token/refresh", ["appid": app, "access_token": token ?? ""])
    }

    /// Forces a token refresh, as an operator would.
    @discardableResult
    package func forceRefresh(_ app: String) async throws -> CurlResponse {
        try await post("/operate/refresh", ["appid": app])
    }

    /// Retries a forced refresh until it takes effect, since a cluster may reject it while settling.
    ///
    /// Returns the last response, or nil if `isDone` was true from the start.
    @discardableResult
    package func forceRefresh(_ app: String, until isDone: @Sendable () -> Bool) async throws -> CurlResponse? {
        var response: CurlResponse?
        try await eventually("the forced refresh completes", every: .milliseconds(500)) {
            if !isDone() {
                response = try await forceRefresh(app)
            }
            return isDone()
        }
        return response
    }

    private func send(
        _ method: String,
        _ target: String,
        body: [UInt8],
        headers: [String: String] = [:],
        timeout: Duration
    ) async throws -> CurlResponse {
        var headers = headers
        headers["Authorization"] = "Bearer \(key)"
        if !body.isEmpty {
            headers["Content-Type"] = "application/json"
        }
        var request = try CurlRequest(
            HTTPURL(url + target),
            method: method,
            headers: headers,
            body: body,
            caFile: caFile
        )
        // On a busy machine, the TLS handshake can take most of the timeout.
        request.connectTimeout = timeout
        return try await curl.send(request, timeout: timeout)
    }
}

extension CurlResponse {
    /// A top-level string, number or Boolean of a JSON body, as text.
    package subscript(field: String) -> String? { JSON.fields(body)?.first { $0.name == field }?.value }
}
