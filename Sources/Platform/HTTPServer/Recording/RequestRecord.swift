package import Alarms
package import Basics
package import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore
package import Localization

/// What happened to one request.
///
/// The metrics, the usage, the key uses, the call log and the alarms are all derived from it. It contains no secrets.
package struct RequestRecord: Sendable {
    /// The details of a gateway call.
    package struct Call: Sendable {
        /// When the response started.
        package var respondedAt = Date.distantPast
        /// The time from the request head to the start of the response.
        package var duration = Duration.zero
        /// The HTTP status that the caller received.
        package var status = 200
        package var errcode: Int
        /// WeChat's `rid` or WeCom's `hint`.
        package var rid: String?
        /// Explains WeChat's error, unless that is only about one user.
        package var rejection: Message?
        /// Whether the call exceeded WeChat's quota or the client's daily budget, which have alarms of their own.
        package var isOverQuota = false
        /// False if the call is counted but not listed, because its sender could flood the call log.
        package var isListed = true

        package init(errcode: Int = 0, rid: String? = nil) {
            self.errcode = errcode
            self.rid = rid
        }
    }

    /// Nil for requests that are not counted, such as health checks and operators' requests.
    package var kind: OutcomeSeries.Kind?
    /// The id of the client that sent the key or pass, empty for a keyless call, or nil if it is unknown.
    package var client: String?
    /// The digest of the request's key, if the key was accepted or has expired.
    package var keyDigest: [UInt8]?
    /// The caller's address, behind any trusted proxies.
    package var address = IPAddress.unspecified
    /// The app that the request is for, once the caller has been authorized to use it.
    package var app: AppID?
    /// The path, with any possible secrets masked.
    package var path = ""
    /// Why we rejected the request or could not complete it.
    package var error: Message?
    package var call: Call?
    /// The requests that this one is judged with, or nil if it cannot raise an alarm, as for a scanner's.
    package var series: OutcomeSeries?

    /// Why the request counts as failed, or nil if it was served.
    var failure: Message? { error ?? call?.rejection }
}

extension RequestRecord {
    /// Creates the record for our own request to a subscriber for its reply.
    package init(replyOf subscriber: Subscriber.ID, error: Message?) {
        let series = OutcomeSeries(of: .reply, by: .subscriber(id: subscriber.name), app: subscriber.app.rawValue)
        self.init(kind: .reply, error: error, series: series)
    }
}
