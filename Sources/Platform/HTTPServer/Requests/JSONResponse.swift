import Basics
package import HTTPTypes
package import HummingbirdCore
package import KeeperCore
package import Localization
package import NIOCore

/// A small response that either the router or the handler on the event loop can send.
package struct JSONResponse: Sendable {
    package static let contentType = "application/json; charset=utf-8"
    /// A challenge that, unlike `Basic`, does not make browsers prompt for a password.
    package static let bearerChallenge = #"Bearer realm="wxkeeper""#

    package let status: HTTPResponse.Status
    /// The headers other than `Content-Type` and `Content-Length`.
    package private(set) var headers: [(name: String, value: String)] = []
    package let body: ByteBuffer

    /// Creates a successful response.
    ///
    /// `epoch` is the term of the leader that fetched the credential.
    package init(_ json: consuming JSONWriter, epoch: Epoch? = nil) {
        status = .ok
        body = json.finish()
        if let epoch {
            headers = [("X-Wxkeeper-Epoch", String(epoch))]
        }
    }

    package init(_ failure: APIError, in language: Language) {
        var json = JSONWriter()
        json.add("errcode", failure.errcode ?? failure.status.code)
        json.add("errmsg", failure.message.sentence(in: language))
        status = failure.isWeChatStyle ? .ok : failure.status
        body = json.finish()
        if let wait = failure.retryAfter {
            let secondsRoundedUp = (wait.milliseconds + 999) / 1000
            headers.append(("Retry-After", String(max(1, secondsRoundedUp))))
        }
        if status == .unauthorized {
            headers.append(("WWW-Authenticate", #"Basic realm="wxkeeper""#))
        }
    }
}

extension Response {
    package init(_ json: JSONResponse) {
        self.init(
            status: json.status,
            headers: [.contentType: JSONResponse.contentType],
            body: .init(byteBuffer: json.body)
        )
        for header in json.headers {
            guard let name = HTTPField.Name(header.name) else { continue }
            headers[name] = header.value
        }
    }

    /// Creates the error response for a request, in the language that the request asks for.
    package init(_ failure: APIError, to request: Request) {
        self.init(JSONResponse(failure, in: request.language))
        // The console has its own login form, so suppress the browser's password prompt.
        if status == .unauthorized, request.hasBrowserHeader {
            headers[.wwwAuthenticate] = JSONResponse.bearerChallenge
        }
    }

    package init(_ bytes: [UInt8], type: String, status: HTTPResponse.Status = .ok) {
        self.init(status: status, headers: [.contentType: type], body: .init(byteBuffer: ByteBuffer(bytes: bytes)))
    }

    /// Creates a JSON response from a value, with keys in snake case.
    package init(json value: some Encodable, status: HTTPResponse.Status = .ok) {
        self.init(JSON.encode(value, snakeCase: true), type: JSONResponse.contentType, status: status)
    }
}
