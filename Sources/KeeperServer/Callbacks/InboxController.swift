import Basics
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperHTTP
import KeeperMessages
import KeeperStore
import Logging
import WeChatCallbacks

/// Shows operators how the subscribers are doing, and lets them retry or discard a backlog.
struct InboxController: Sendable {
    let broker: EventBroker
    let renderQueue: RenderQueue
    let logger: Logger

    /// `GET /inbox`.
    func show(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let slot = try renderQueue.admit(context)
        let recent = await broker.recentEvents()
        let directory = context.requester.directory
        return await renderQueue.render(in: slot) {
            Response(json: InboxDocument(broker.overview, recent: recent, directory: directory, in: request.language))
        }
    }

    /// `POST /operate/events/retry`.
    func retry(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let subscriber = try await subscriber(namedIn: request, context: context)
        do {
            try await broker.retryNow(subscriber)
        } catch {
            throw .inboxUnavailable(error)
        }
        return Response(json: ["due": broker.overview.queue(of: subscriber).backlog])
    }

    /// `POST /operate/events/discard`.
    func discard(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let client = try context.requireClient()
        let subscriber = try await subscriber(namedIn: request, context: context)
        try context.requester.connection.keepOpen()

        let count: Int
        do {
            count = try await broker.discard(subscriber)
        } catch {
            throw .inboxUnavailable(error)
        }
        let metadata: Logger.Metadata = ["audit": .stringConvertible(true), "client": "\(client.id)"]
        logger.log(.eventsDiscarded(count: count, of: subscriber, by: client.id), metadata: metadata)
        return Response(json: ["discarded": count])
    }

    /// One that has been removed, even with its app, may be named as long as events wait for it.
    private func subscriber(namedIn request: Request, context: RouteContext) async throws(Failure) -> Subscriber.ID {
        let body = try await request.collectJSON(members: ["appid", "subscriber"])
        let client = try context.requireClient()
        let name = try body.require("subscriber", maxBytes: 64)
        let withBacklog = broker.overview.subscribersWithBacklog.first { id in
            id.name.hasSameBytes(as: name) && id.app.rawValue.hasSameBytes(as: body["appid"] ?? "")
        }
        if let withBacklog, client.mayUse(withBacklog.app) { return withBacklog }

        let app = try context.app(named: body["appid"])
        let id = Subscriber.ID(app: app.id, name: name)
        guard context.requester.directory.subscriber(id) != nil else {
            throw Failure(.notFound, .subscriberUnknown(of: app.id))
        }
        return id
    }
}
