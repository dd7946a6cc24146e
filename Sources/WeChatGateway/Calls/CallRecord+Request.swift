import Basics
import FoundationEssentials
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperHTTP
import KeeperMessages
import KeeperTraffic

extension CallRecord {
    /// The entry for a call that is being answered; nil for a stranger's, since strangers must not fill the log.
    /// - Parameter failure: why the response is ours and not WeChat's, in the form in which the caller gets it.
    init?(
        to path: WeChatPath,
        query: RequestParameters,
        from requester: Requester,
        response: Response,
        failure: Failure?,
        took duration: Duration
    ) {
        let facts = requester.attribution.facts
        let directory = requester.directory
        // An expired pass is never accepted, but its client is known.
        guard let client = facts.client ?? failure?.client else { return nil }
        let app = facts.app ?? Self.app(meantBy: client, query: query, in: directory)

        self.init(at: .now, client: client, app: app?.rawValue ?? "", path: path.recorded(knownTo: directory))
        status = response.status.code
        milliseconds = Int(duration.milliseconds)
        if let failure {
            errcode = failure.errcode ?? failure.status.code
            error = facts.error ?? failure.message.code
        } else {
            errcode = facts.errcode
            rid = facts.rid
            error = facts.error
        }
    }

    /// The app of a call that was refused before anybody looked that up, if the client may use it.
    private static func app(meantBy client: String, query: RequestParameters, in directory: Directory) -> AppID? {
        guard let client = directory.client(id: client) else { return nil }
        return try? directory.app(id: query["from_appid"] ?? query["appid"], for: client).id
    }
}
