internal import HTTPTypes
internal import Hummingbird
internal import NIOCore

/// What callers are told who are refused, each of whom is noted; those who go on trying keys are told to wait.
extension KeeperResponder {
    func refuse(
        _ request: Request, on channel: any Channel, by failure: RequestFailure, _ footprint: Footprint?
    ) -> Response {
        let address = proxies.caller(of: request.headers, on: channel)
        var failure = failure
        // Without a key nothing was tried: so a browser begins.
        if failure.status == .unauthorized, request.headers[.authorization] != nil,
            let wait = refusals.wrongKey(from: address)
        {
            failure = .tooManyKeys(retryAfter: wait)
        }
        let isFirst = refusals.note(failure.status, to: address)
        footprint?.fails(with: failure.errcode, as: failure.status, isFirst: isFirst)
        return failure.response
    }

    func refuse(
        _ request: Request, on channel: any Channel, by failure: DropInFailure, _ footprint: Footprint?
    ) -> Response {
        guard var status = failure.refusal else {
            footprint?.fails(with: failure.errcode)
            return failure.response
        }
        let address = proxies.caller(of: request.headers, on: channel)
        var failure = failure
        if status == .unauthorized, refusals.wrongKey(from: address) != nil {
            (failure, status) = (.tooManyKeys, .tooManyRequests)
        }
        let isFirst = refusals.note(status, to: address)
        footprint?.fails(with: failure.errcode, as: status, isFirst: isFirst)
        return failure.response
    }
}

extension Footprint {
    /// The caller does not get what it has asked for.
    fileprivate func fails(with errcode: Int, as status: HTTPResponse.Status = .ok, isFirst: Bool = false) {
        note { known in
            known.record.outcome = Refusals.statuses.contains(status.code) ? .refused : .failed
            known.record.errcode = errcode
            known.isFirstRefusal = isFirst
        }
    }
}
