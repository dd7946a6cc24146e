internal import HTTPTypes
internal import Hummingbird
internal import NIOCore

/// Who asks.
extension KeeperResponder {
    /// The client that a request comes from, if it may come from where it is.
    func caller(
        of request: Request, on channel: any Channel, among clients: ClientDirectory, _ footprint: Footprint?
    ) throws(RequestFailure) -> Client {
        let client = try client(of: request, on: channel, among: clients)
        footprint?.note { $0.record.client = client.id }
        guard client.mayCome(from: proxies.caller(of: request.headers, on: channel)) else { throw .comesFromElsewhere }
        return client
    }

    /// Where there is a key it decides, right or wrong: a gateway that has a certificate may pass on what others ask.
    private func client(
        of request: Request, on channel: any Channel, among clients: ClientDirectory
    ) throws(RequestFailure) -> Client {
        if let authorization = request.headers[.authorization] {
            guard let client = clients.client(presenting: authorization) else { throw .unauthorized }
            return client
        }
        guard let certificate = certificates[channel] else { throw .unauthorized }
        guard let client = clients.client(showing: certificate) else { throw .opensNothing(certificate) }
        return client
    }
}
