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
    /// A read whose head has arrived; a class, so that it is not copied while it waits for its body.
    final class PendingRead {
        let head: HTTPRequestHead
        var body: [UInt8] = []
        fileprivate let route: Route
        fileprivate let query: ArraySlice<UInt8>
        fileprivate let headers: RelevantHeaders

        fileprivate init(_ head: HTTPRequestHead, route: Route, query: ArraySlice<UInt8>, headers: RelevantHeaders) {
            self.head = head
            self.route = route
            self.query = query
            self.headers = headers
        }
    }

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
    func begin(_ head: HTTPRequestHead) -> PendingRead? {
        // The target is split as Hummingbird splits it.
        let target = Array(head.uri.utf8)
        let path = target.prefix { $0 != UInt8(ascii: "?") }
        guard let route = routesByPath[String(utf8: path)] else { return nil }
        let query = target.dropFirst(path.count + 1).prefix { $0 != UInt8(ascii: "#") }

        let headers = RelevantHeaders(head.headers)
        guard isUsual(head.method, headers, for: route.audience) else { return nil }
        return PendingRead(head, route: route, query: query, headers: headers)
    }

    /// Nil if the request turns out to need more than memory.
    func respond(to read: PendingRead, on connection: Connection) -> JSONResponse? {
        let route = read.route
        let requester = Requester(on: connection, forwardedFor: read.headers.forwardedFor, directory: directory.value)
        var request = ReadRequest(
            method: read.head.method == .POST ? .post : .get,
            path: route.path,
            query: RequestParameters(query: read.query),
            body: read.body,
            requester: requester
        )
        do throws(Failure) {
            if case .client(let right) = route.audience {
                let client = try gatekeeper.authenticate(read.headers.authorization, from: requester)
                try gatekeeper.authorize(client, for: right, query: request.query, knownParameters: route.parameters)
                request.client = client
            }
            return try route.read?(request)
        } catch {
            log.note(error, from: requester.address)
            let language = Language(tag: read.head.headers.first(name: "Accept-Language"))
            return JSONResponse(route.audience == .sdk ? error.inWeChatStyle : error, in: language)
        }
    }

    private func isUsual(_ method: HTTPMethod, _ headers: RelevantHeaders, for audience: Route.Audience) -> Bool {
        guard !headers.hasEncodedBody, !headers.isFromBrowser else { return false }
        let isBareGet = method == .GET && headers.contentLength == 0
        let isSmallPost = method == .POST && headers.contentLength <= RequestParameters.maxKeylessBodyBytes
        switch audience {
        case .client: return isBareGet && headers.authorization != nil
        case .sdk: return isBareGet || isSmallPost
        case .anyone, .peer: return false
        }
    }
}

/// What a read needs from its headers, found in one pass.
private struct RelevantHeaders {
    var authorization: String?
    /// All `X-Forwarded-For` headers as one list.
    var forwardedFor: String?
    var contentLength = 0
    var hasEncodedBody = false
    var isFromBrowser = false

    init(_ headers: HTTPHeaders) {
        for (name, value) in headers {
            if name.equalsIgnoringCase("Authorization") {
                authorization = value
            } else if name.equalsIgnoringCase("X-Forwarded-For") {
                forwardedFor = forwardedFor.map { "\($0),\(value)" } ?? value
            } else if name.equalsIgnoringCase("Content-Length") {
                contentLength = Int(value) ?? .max
            } else if name.equalsIgnoringCase("Transfer-Encoding") || name.equalsIgnoringCase("Content-Encoding") {
                hasEncodedBody = true
            } else if name.equalsIgnoringCase("Origin") || name.equalsIgnoringCase("Referer") {
                isFromBrowser = true
            } else if name.equalsIgnoringCase("Sec-Fetch-Site") {
                isFromBrowser = true
            }
        }
    }
}
