import KeeperCore
import Localization
import Logging

/// Posts a node's messages to the webhook, and keeps an alarm raised for as long as the last one has failed.
///
/// That alarm is sent like any other. So the node keeps trying even if only a test has failed, and the alarm ends by
/// itself once the webhook works, whichever node the operator's next test reaches.
struct AlarmSender: Sendable {
    private static let source = "webhook"

    let webhook: Webhook
    let node: NodeName
    let board: AlarmBoard
    let logger: Logger

    /// Posts one message without retrying, and logs a failure unless it repeats the previous one.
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
