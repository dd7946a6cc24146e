import Basics
import HTTPTypes
import KeeperHTTP
import KeeperMessages
import NIOHTTP1

/// Does for the `ReadHandler` what the router and its middleware do for a route: checks the key, and reports failures.
///
/// It takes only the usual forms of a read. The router answers the others, such as HEAD, extra slashes, a body in
/// chunks or a request from a browser.
struct ReadResponder: Sendable {
    private let routesByPath: [String: Route]
    private let gatekeeper: Gatekeeper
    private let directory: CurrentDirectory
    private let log: RequestLog

    init(routes: [Route], gatekeeper: Gatekeeper, directory: CurrentDirectory, log: RequestLog) {
        routesByPath = Dictionary(uniqueKeysWithValues: routes.filter { $0.read != nil }.map { ($0.path, $0) })
        self.gatekeeper = gatekeeper
        self.directory = directory
        self.log = log
    }

    /// Nil if the request is for the router.
    func route(for head: HTTPRequestHead) -> Route? {
        guard let route = routesByPath[String(Target(head.uri).path)] else { return nil }
        let headers = UsualHeaders(head.headers)
        guard !headers.hasUnusual else { return nil }

        switch route.audience {
        case .client:
            return head.method == .GET && headers.contentLength == 0 && headers.hasAuthorization ? route : nil
        case .sdk:
            let isGet = head.method == .GET && headers.contentLength == 0
            let isSmallPost = head.method == .POST && headers.contentLength <= RequestParameters.maxKeylessBodyBytes
            return isGet || isSmallPost ? route : nil
        case .anyone, .peer:
            return nil
        }
    }

    /// Nil if the request turns out to need more than memory.
    func respond(to head: HTTPRequestHead, body: [UInt8], at route: Route, on connection: Connection) -> JSONResponse? {
        let forwardedFor = head.headers["X-Forwarded-For"]
        let requester = Requester(
            on: connection,
            forwardedFor: forwardedFor.isEmpty ? nil : forwardedFor.joined(separator: ","),
            directory: directory.value
        )
        var request = ReadRequest(
            method: head.method == .POST ? .post : .get,
            path: route.path,
            query: RequestParameters(query: Target(head.uri).query.utf8),
            body: body,
            requester: requester
        )
        do throws(Failure) {
            if case .client(let right) = route.audience {
                let client = try gatekeeper.authenticate(head.headers.first(name: "Authorization"), from: requester)
                try gatekeeper.authorize(client, for: right, query: request.query, knownParameters: route.parameters)
                request.client = client
            }
            return try route.read?(request)
        } catch {
            log.note(error, from: requester.address)
            let language = Language(tag: head.headers.first(name: "Accept-Language"))
            return JSONResponse(route.audience == .sdk ? error.inWeChatStyle : error, in: language)
        }
    }
}

/// A request's target, split as Hummingbird splits it.
private struct Target {
    let path: Substring
    let query: Substring

    init(_ target: String) {
        let bytes = target.utf8
        let questionMark = bytes.firstIndex(of: UInt8(ascii: "?")) ?? bytes.endIndex
        let afterPath = bytes[questionMark...].dropFirst()
        path = target[..<questionMark]
        query = Substring(afterPath.prefix { $0 != UInt8(ascii: "#") })
    }
}

/// What decides whether a read has its usual form, found in one pass.
private struct UsualHeaders {
    private static let unusualNames = ["Transfer-Encoding", "Content-Encoding", "Sec-Fetch-Site", "Origin", "Referer"]

    var contentLength = 0
    var hasAuthorization = false
    var hasUnusual = false

    init(_ headers: HTTPHeaders) {
        for (name, value) in headers {
            if name.equalsIgnoringCase("Authorization") {
                hasAuthorization = true
            } else if name.equalsIgnoringCase("Content-Length") {
                contentLength = Int(value) ?? .max
            } else if Self.unusualNames.contains(where: name.equalsIgnoringCase) {
                hasUnusual = true
            }
        }
    }
}
