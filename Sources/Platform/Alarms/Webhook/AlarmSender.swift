import KeeperCore
import Localization
import Logging

/// Posts a node's messages to the webhook, and raises an alarm if delivery fails.
///
/// That alarm is sent like any other, so the node keeps retrying even if only a test message failed. It clears
/// automatically once the webhook recovers, even if the operator's next test goes to a different node.
struct AlarmSender: Sendable {
    private static let source = "webhook"

    let webhook: Webhook
    let node: NodeName
    let board: AlarmBoard
    let logger: Logger

    /// Posts one message, and logs a failure unless it repeats the previous one.
    func send(_ batch: AlarmFormatter.Batch) async -> Webhook.Delivery {
        let delivery = await webhook.post(batch)

        if delivery.isDelivered {
            board.set([], from: Self.source)
        } else if !Task.isCancelled {
            let alarms = [Alarm.webhookFailing(on: node, error: delivery.response)]
            if board[Self.source]?.own != alarms {
                logger.log(.webhookFailed(error: delivery.response))
            }
            board.set(alarms, from: Self.source)
        }
        return delivery
    }
}
