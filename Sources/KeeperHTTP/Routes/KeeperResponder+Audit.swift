internal import HTTPTypes
internal import Hummingbird
internal import KeeperCore

/// What the audit is told of requests.
extension KeeperResponder {
    /// The footprint of a request, if there is an audit.
    func footprint(of request: Request, by route: Route?, _ context: KeeperContext) -> Footprint? {
        guard audit != nil else { return nil }
        // A path that is none of ours may hold anything.
        return Footprint(
            of: route?.path ?? "other", from: proxies.caller(of: request.headers, on: context.channel), to: node)
    }

    /// An operator asks for something, which is done only if the audit knows of it.
    func announce(_ footprint: Footprint?) async throws(RequestFailure) {
        guard let audit, let footprint else { return }
        footprint.note { $0.isDeed = true }
        do throws(AuditFailure) {
            try await audit.write(footprint.known.record)
        } catch {
            throw RequestFailure(
                .serviceUnavailable, "the audit cannot be written, so nothing was done: \(error.reason)",
                retryAfter: .seconds(5))
        }
    }

    /// A request is answered: the audit is told, if it wants to know.
    func tell(of footprint: Footprint?, by route: Route?, _ response: Response) {
        guard let audit, let footprint else { return }
        let known = footprint.known
        var record = known.record
        if record.outcome == .begun {
            let isDone = response.status.code < 400
            record.outcome = isDone ? .done : .failed
            record.errcode = isDone ? nil : response.status.code
        }
        if !known.isDeed {
            record.givesWay = true
            let isTold =
                record.outcome == .refused
                ? refusals.haveLine(isFirst: known.isFirstRefusal)
                : route?.isRead == true && wantsRead(of: record, from: footprint.address, audit.reads)
            guard isTold else { return }
        }
        audit.note(record)
    }

    private func wantsRead(of record: AuditRecord, from address: NetworkAddress, _ reads: AuditedReads) -> Bool {
        switch reads {
        case .none: false
        case .sampled: samples?.take(.init(client: record.client, app: record.app, address: address)) ?? false
        case .all: true
        }
    }
}

extension Route {
    /// Whether clients read credentials by it, or what is made of them.
    var isRead: Bool {
        switch access {
        case .client(.read, _, _), .weChat: true
        case .client, .anyone, .node: false
        }
    }
}
