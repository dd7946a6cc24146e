import Basics
import CurlClient
import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import Localization
import TokenAPI

/// User login: a program exchanges a user's code with its key as the secret, and we put the AppSecret in its place.
///
/// A code is good once, so the call is never repeated. It needs neither a token, a leader nor Redis.
struct Logins: Sendable {
    let upstream: Upstream
    let slots: Slots
    let limiter: RateLimiter
    let log: RequestLog

    func passOn(
        _ request: Request,
        to path: WeChatPath,
        query: RequestParameters,
        from requester: Requester
    ) async throws(Failure) -> Response {
        // A HEAD would use the code up and never show the answer.
        guard request.method != .head else { throw .weChat(43_001, .wrongMethod(allowed: "GET, POST")) }
        let body = try await request.collectUnauthenticatedBody()
        let parameters = try RequestParameters(query: query, method: request.method, body: body)
        let (client, app) = try identify(parameters, from: requester)
        requester.attribution.note(app: app)
        let fields = try fields(forWeChat: parameters, of: client, app: app, in: requester.directory)

        let slot = try requester.beginCall(in: slots, as: client.id)
        defer { extendLifetime(slot) }
        let call = Call(getting: path, query: fields, as: .login(app, client: client), from: requester)
        let answer = try await upstream.send(call, Upload(), token: nil)
        return response(from: answer.start, hiding: app.secret, to: request, from: requester)
    }

    /// Who may log users in to which app; a key learns nothing about apps that are not its own.
    private func identify(_ parameters: RequestParameters, from requester: Requester) throws(Failure) -> (Client, App) {
        let appid = try parameters.require("appid", errcode: 41_002)
        let secret = try parameters.require("secret", errcode: 41_004)
        let directory = requester.directory
        let secretHolder = directory.app(id: appid).flatMap { Directory.KeyHolder(appSecret: secret, of: $0) }
        guard let holder = requester.holder(ofKey: secret) ?? secretHolder else {
            throw Failure(.unauthorized, .secretUnknown, errcode: 40_125)
        }
        let client = holder.client
        try requester.accept(as: holder)
        try client.require(.login)
        try limiter.admit(client, .calls)

        let app = try directory.app(id: appid, calledBy: client)
        guard app.tokenType != .wecom else { throw client.refusal(.loginToWeCom(client: client.id)) }
        return (client, app)
    }

    /// The query with the AppSecret in place of the key; throws 403 if a parameter is repeated, or for too many.
    ///
    /// The code comes from an end user, and some SDKs paste it into the query unescaped. So it may bring a second
    /// `appid` or code along, and WeChat might read another one than we did.
    private func fields(
        forWeChat parameters: RequestParameters,
        of client: Client,
        app: App,
        in directory: Directory
    ) throws(Failure) -> [QueryField] {
        guard !parameters.areTooMany else { throw client.refusal(.malformedCall(client: client.id)) }
        let given = parameters.pairs.map { QueryField(name: $0.name, value: $0.value) }
        guard Set(given.map(\.foldedName)).count == given.count else {
            throw client.refusal(.loginRepeatsParameter(client: client.id))
        }
        let account = [
            QueryField(name: "appid", value: app.id.rawValue),
            QueryField(name: "secret", value: app.secret.reveal()),
        ]
        let others = given.filter { field in
            let isReplaced = account.contains { $0.name == field.foldedName }
            return !isReplaced && !field.isMeantForUs
        }
        return account + others.safeForWeChat(client: client.id, directory: directory, log: log)
    }

    /// WeChat's JSON and its type, and nothing else of the response.
    ///
    /// An error page or a redirect may quote our URL anywhere and in any encoding, so none is passed on.
    private func response(
        from answer: CurlResponse,
        hiding secret: Secret,
        to request: Request,
        from requester: Requester
    ) -> Response {
        let mask = SecretMask(secret)
        let body = mask.applied(to: answer.body)
        let members = answer.status == 200 && answer.isComplete ? JSON.fields(body) : nil
        guard let members, !members.contains(where: { mask.findsEscapedQuotation(in: $0.value) }) else {
            // A thrown failure would become errcode -1, and the SDK would repeat a code that has been used up.
            let failure = Failure(.badGateway, .loginAnswerUnexpected(status: answer.status))
            requester.attribution.note { facts in
                facts.errcode = failure.status.code
                facts.error = failure.message.code
            }
            return Response(failure, to: request)
        }

        let type = (answer.header("content-type") ?? "application/json").printable()
        var response = Response(body, type: String(utf8: mask.applied(to: Array(type.utf8))))
        response.headers[.contentSecurityPolicy] = "sandbox"
        return response
    }
}
