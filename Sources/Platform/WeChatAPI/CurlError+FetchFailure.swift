package import CurlClient
package import KeeperCore

extension CurlError {
    /// This error as the `FetchFailure` of a call to WeChat.
    package var fetchFailure: FetchFailure {
        let detail = Excerpt(description)
        if wasSent {
            return FetchFailure(.noResponse(detail: detail), contact: contact)
        }
        if case .proxy(let status) = cause {
            return FetchFailure(.proxyRejected(status: status), contact: contact)
        }
        if cause == .tls {
            return FetchFailure(.tlsFailed(detail: detail), contact: contact)
        }
        return FetchFailure(.unreachable(detail: detail), contact: contact)
    }

    /// What the error says about this node's route to WeChat.
    var contact: Contact {
        switch cause {
        case .name, .refused, .connection, .proxy, .tls, .deadline, .response: .failed
        case .tooLarge: .reached
        case .cancelled, .busy, .request, .blocked: .untried
        }
    }
}
