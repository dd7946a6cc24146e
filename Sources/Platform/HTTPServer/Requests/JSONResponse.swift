import Basics
package import HTTPTypes
package import HummingbirdCore
package import KeeperCore
package import Localization
import NIOCore
import NIOHTTP1

/// A small response that either the router or the handler on the event loop can send.
package struct JSONResponse: Equatable, Sendable {
    package static let contentType = "application/json; charset=utf-8"
    /// A challenge that, unlike `Basic`, does not make browsers prompt for a password.
    package static let bearerChallenge = #"Bearer realm="wxkeeper""#

    fileprivate let json: FlatJSON
    fileprivate let status: HTTPResponse.Status
    private var epoch: Epoch?
    private var retryAfter: Duration?

    /// Creates a successful response.
    ///
    /// `epoch` is the term of the leader that fetched the credential.
    package init(_ json: consuming FlatJSON, epoch: Epoch? = nil) {
        status = .ok
        self.json = json
        self.epoch = epoch
    }

    package init(_ failure: APIError, in language: Language) {
        var json = FlatJSON()
        json.add("errcode", failure.errcode ?? failure.status.code)
        json.add("errmsg", failure.message.sentence(in: language))
        status = failure.isWeChatStyle ? .ok : failure.status
        self.json = json
        retryAfter = failure.retryAfter
    }

    /// Returns the response in the form that NIO's encoder expects.
    func encodedParts() -> (head: HTTPResponseHead, body: ByteBuffer) {
        let body = json.encoded()
        let framing = [("Content-Type", Self.contentType), ("Content-Length", String(body.readableBytes))]
        let status = HTTPResponseStatus(statusCode: status.code)
        return (HTTPResponseHead(version: .http1_1, status: status, headers: HTTPHeaders(framing + headers)), body)
    }

    /// The headers other than `Content-Type` and `Content-Length`.
    fileprivate var headers: [(name: String, value: String)] {
        var headers: [(name: String, value: String)] = []
        if let epoch {
            headers.append(("X-Wxkeeper-Epoch", String(epoch)))
        }
        if let wait = retryAfter {
            let secondsRoundedUp = (wait.milliseconds + 999) / 1000
            headers.append(("Retry-After", String(max(1, secondsRoundedUp))))
        }
        if status == .unauthorized {
            headers.append(("WWW-Authenticate", #"Basic realm="wxkeeper""#))
        }
        return headers
    }
}

extension Response {
    package init(_ response: JSONResponse) {
        self.init(
            status: response.status,
            headers: [.contentType: JSONResponse.contentType],
            body: .init(byteBuffer: response.json.encoded())
        )
        for header in response.headers {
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
