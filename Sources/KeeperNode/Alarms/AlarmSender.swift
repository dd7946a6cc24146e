import KeeperCore
import KeeperMessages
import Logging

/// Posts a node's messages to the webhook, and keeps an alarm raised for as long as the last one has failed.
///
/// That alarm is sent like any other. So the node keeps trying even if only a test has failed, and the alarm ends by
/// itself once the webhook works, whichever node the operator's next test reaches.
struct AlarmSender: Sendable {
    let webhook: Webhook
    let node: NodeName
    let shellAlarms: ShellAlarms
    let logger: Logger

    /// Posts one message, once, and logs a failure unless it repeats the previous one.
    func send(_ batch: AlarmFormatter.Batch) async -> Webhook.Delivery {
        let delivery = await webhook.post(batch)

        if delivery.isDelivered {
            shellAlarms.replaceWebhookAlarm(with: nil)
        } else if !Task.isCancelled {
            let alarm = Alarm.webhookFailing(node, error: Excerpt(delivery.answer))
            let previous = shellAlarms.replaceWebhookAlarm(with: alarm)
            if alarm != previous {
                logger.log(.webhookFailed(error: delivery.answer))
            }
        }
        return delivery
    }
}
