import Basics
import CallLog
import FoundationEssentials
import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import Localization

extension CallRecord {
    /// Creates the call log entry for a response, or returns nil if the caller is unauthenticated.
    ///
    /// Unauthenticated callers must not be able to fill the log.
    /// - Parameter failure: The error as the caller receives it, if the response is ours rather than WeChat's.
    init?(
        to path: WeChatPath,
        query: RequestParameters,
        from requester: Requester,
        response: Response,
        failure: APIError?,
        took duration: Duration
    ) {
        let details = requester.attribution.details
        let directory = requester.directory
        // An expired pass is never accepted, but the failure still identifies its client.
        guard let client = details.client ?? failure?.client else { return nil }
        let app = details.app ?? Self.app(requestedBy: client, query: query, in: directory)

        self.init(at: .now, client: client, app: app?.rawValue ?? "", path: path.recorded(knownTo: directory))
        status = response.status.code
        milliseconds = Int(duration.milliseconds)
        if let failure {
            errcode = failure.errcode ?? failure.status.code
        } else {
            errcode = details.errcode
            rid = details.rid
        }
        if let message = failure?.message ?? details.error {
            error = message.code
            errorMessage = message.fullText
        }
    }

    /// Finds the app for a call that was rejected before the app lookup.
    ///
    /// Returns nil if the client does not have access to the app.
    private static func app(requestedBy client: String, query: RequestParameters, in directory: Directory) -> AppID? {
        guard let client = directory.client(id: client) else { return nil }
        return try? directory.app(id: query["from_appid"] ?? query["appid"], for: client).id
    }
}
