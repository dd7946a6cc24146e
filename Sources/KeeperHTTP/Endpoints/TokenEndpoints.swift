internal import HTTPTypes
internal import Hummingbird
internal import KeeperCore

/// `GET /token` and `POST /token/refresh`: what business servers come for.
struct TokenEndpoints: Sendable {
    let provider: any CredentialProvider
    let secret: ClusterSecret
    /// How often tokens may be reported here.
    let limits: ReportLimits
    let reports: ReportsInFlight

    /// Which token is read.
    func read(_ request: ClientRequest) throws(RequestFailure) -> CredentialRead {
        CredentialRead(try request.app(named: request.parameter("appid")), .token)
    }

    /// The cached token.
    func token(_ request: ClientRequest) throws(RequestFailure) -> Response {
        let read = try read(request)
        let reading = provider.read(read.credential)
        if let answer = read.response(telling: reading) { return answer.response }
        throw reading == .unknownApp ? .cannotUseApp(request.client) : .noToken(read.app)
    }

    /// Passive refresh: another token than the one named, if that is really dead.
    func refresh(_ request: ClientRequest, _ asked: RefreshFields) async throws -> Response {
        let app = try request.app(named: asked.appid)
        let stale = try asked.staleToken()
        do throws(ReportLimits.TooOften) {
            try limits.admit(app, from: request.client.id, by: request.client.limits.reports)
        } catch {
            throw RequestFailure.reportedTooOften(error)
        }
        let (reading, refreshed, stillValid) = try await reports.looking(into: stale, of: app, for: request.client.id) {
            try await provider.refresh(app, .report(secret.fingerprint(of: stale)), for: request)
        }
        var body = CredentialRead(app, .token).body(reading.credential, expiresIn: reading.expiresIn, isStale: false)
        body.write("refreshed", refreshed)
        if stillValid { body.write("still_valid", true) }
        if reading.isStale { body.write("stale", true) }
        return Response(json: body.closed(), epoch: reading.credential.epoch)
    }
}
