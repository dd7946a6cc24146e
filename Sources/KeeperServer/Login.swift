import Basics
import CurlClient
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import NIOCore

/// User login: a program exchanges a user's code with its key as the secret, and we put the AppSecret in its place.
///
/// A code is good once, so the call is never repeated. It needs neither a token, a leader nor Redis.
extension KeeperServer {
    func exchangeCode(
        _ request: Request,
        at path: WeChatPath,
        _ context: ServerContext
    ) async throws(Failure) -> Response {
        // A HEAD would use the code up and never show the answer.
        guard request.method != .head else {
            throw .weChat(43_001, .wrongMethod(allowed: "GET, POST"))
        }
        let fields = try await request.lenientFields(context)
        let (client, app) = try loginCaller(fields, context)
        let call = try Call(login: fields, to: path, by: client, app: app, context.access)
        let place = try gatewayState.clientPlaces.take(for: client.id)
        defer { extendLifetime(place) }
        let sent = try await send(call, Upload(RequestBody(buffer: ByteBuffer()), length: 0), with: nil)
        return Self.answer(from: sent.response, hiding: app.secret, in: context.language)
    }

    /// Who may log users in to which app; a key learns nothing about apps that are not its own.
    private func loginCaller(_ fields: Fields, _ context: ServerContext) throws(Failure) -> (Client, App) {
        let appid = try fields.require("appid", errcode: 41_002)
        let secret = try fields.require("secret", errcode: 41_004)
        let named = context.access.app(appid)
        guard let client = context.access.client(key: secret) ?? named?.client(withAppSecret: secret) else {
            throw Failure(.unauthorized, .secretUnknown, errcode: 40_125)
        }
        connections.noteKey(on: context.channel)
        try context.checkAddress(of: client)
        try client.require(.login)
        try admit(client, .calls)
        if named == nil, client.apps == nil { throw Failure(.forbidden, .appNotKept) }
        let app = try context.access.app(appid, calledBy: client)
        guard app.line != .wecom else {
            throw Failure(.forbidden, .loginToWeCom(client: client.id), client: client.id)
        }
        return (client, app)
    }

    /// WeChat's JSON and its type, and nothing else of the response.
    ///
    /// An error page or a redirect may quote our URL anywhere and in any encoding, so none is passed on.
    private static func answer(from response: CurlResponse, hiding secret: Secret, in language: Language) -> Response {
        let body = secret.masked(in: response.body)
        guard response.status == 200, response.isComplete, let fields = JSON.fields(body),
            !fields.contains(where: { secret.isQuoted(escapedIn: $0.value) })
        else {
            let message = Message.loginAnswerUnexpected(status: response.status)
            return Failure(.badGateway, message).response(in: language)
        }
        let type = Array((response.header("content-type") ?? "application/json").printable().utf8)
        var answer = Response(body, type: String(utf8: secret.masked(in: type)))
        answer.headers[.contentSecurityPolicy] = "sandbox"
        return answer
    }
}

extension Secret {
    /// Short enough to catch a quotation that was cut, and too long to occur in an openid by chance.
    private static let shortestQuotation = 8

    /// Whether a JSON string, once unescaped and percent-decoded, shows a part of the secret.
    fileprivate func isQuoted(escapedIn text: String) -> Bool {
        let decoded = Array(text.percentDecoded.utf8)
        return masked(in: decoded) != decoded
    }

    /// The text with `*` for every quotation of the secret or a part of it, plain or as in a URL, in any case.
    fileprivate func masked(in text: [UInt8]) -> [UInt8] {
        let size = Self.shortestQuotation
        func runs(in bytes: [UInt8]) -> [UInt64] {
            bytes.indices.dropLast(size - 1).map { start in
                bytes[start..<start + size].reduce(UInt64(0)) { $0 << 8 | UInt64($1 | 0x20) }
            }
        }
        let quotations = Set(runs(in: Array(reveal().utf8)) + runs(in: Array(reveal().percentEncoded().utf8)))
        var masked = text
        for (start, run) in runs(in: text).enumerated() where quotations.contains(run) {
            masked.replaceSubrange(start..<start + size, with: repeatElement(UInt8(ascii: "*"), count: size))
        }
        return masked
    }
}
