// How the chat, the log and the status page treat each alarm. No switch has a default, so that a new alarm does not
// compile until each question is answered for it.
extension Alarm {
    /// Whether the chat hears of it at once, because it does not go away by itself or points to another program.
    package var isUrgent: Bool {
        switch kind {
        case .stopped, .addressRefused, .reloadFailed, .certificateExpiring, .certificateExpired, .externalRotation,
            .foreignWriting, .eventsLost:
            true
        case .callsFailing, .eventsWaiting:
            // It has waited five minutes already.
            true
        case .quotaUsedUp:
            isAboutDailyQuota
        case .callsUnrecorded, .notReady, .storeUnreachable, .storeRefuses, .stateFile, .noLeader, .noToken,
            .classicExpiring, .nameContested, .clientsDiffer, .appsDiffer, .nodeMissing, .failing, .certificateUnusable,
            .webhookFailing, .registry, .inboxFailing, .inboxFilling, .pushesRefused, .pushesUnanswered:
            false
        }
    }

    /// How long the chat is left alone while the alarm lasts.
    ///
    /// A certificate's alarm comes two weeks ahead, and hourly reminders would teach people to ignore the chat.
    package var reminderInterval: Duration {
        kind == .certificateExpiring ? Schedule.day : .seconds(3600)
    }

    /// Whether it gets a line in the log when it begins; for the other kinds, the cause is already there.
    package var needsLogLine: Bool {
        switch kind {
        case .appsDiffer, .clientsDiffer, .nameContested, .foreignWriting, .nodeMissing, .addressRefused, .quotaUsedUp,
            .callsFailing, .registry, .inboxFailing, .inboxFilling, .eventsLost, .eventsWaiting, .pushesUnanswered:
            true
        case .notReady, .storeUnreachable, .storeRefuses, .stateFile, .noLeader, .noToken, .classicExpiring, .stopped,
            .failing, .externalRotation, .callsUnrecorded, .reloadFailed, .certificateExpiring, .certificateExpired,
            .certificateUnusable, .webhookFailing, .pushesRefused:
            false
        }
    }

    /// Whether it gives a more exact cause than that some node cannot reach WeChat.
    package var namesItsCause: Bool {
        switch self {
        case .noToken(_, let failure):
            failure != nil
        case .storeUnreachable(let cause):
            cause != nil
        case .stopped, .failing, .reloadFailed:
            true
        case .notReady, .storeRefuses, .stateFile, .foreignWriting, .noLeader, .certificateExpiring,
            .certificateExpired, .certificateUnusable, .nameContested, .differs, .moreDifferences, .nodeMissing,
            .classicExpiring, .addressRefused, .externalRotation, .webhookFailing, .quotaUsedUp, .callsFailing,
            .callsUnrecorded, .registry, .callbacks:
            false
        }
    }

    /// Whether it calls for another remedy than the alarm about the same subject that the chat was `sent`.
    package func isNews(after sent: Alarm) -> Bool {
        switch self {
        case .certificateExpired:
            return sent.kind != .certificateExpired
        case .storeRefuses(let refusal):
            guard case .storeRefuses(let sentRefusal) = sent else { return true }
            return refusal.redisReason != sentRefusal.redisReason
        case .stopped(_, let failure), .failing(_, let failure), .addressRefused(_, let failure):
            // The errcode -1 only means that WeChat is busy.
            guard let errcode = failure.errcode, errcode > 0 else { return false }
            return errcode != sent.failure?.errcode
        case .quotaUsedUp:
            return isAboutDailyQuota && !sent.isAboutDailyQuota
        case .callsFailing, .callsUnrecorded, .callbacks:
            return false
        case .noToken:
            // A new cause comes with an alarm of its own.
            return false
        case .notReady, .storeUnreachable, .stateFile, .foreignWriting, .noLeader, .reloadFailed, .certificateExpiring,
            .certificateUnusable, .registry, .nameContested, .differs, .moreDifferences, .nodeMissing, .classicExpiring,
            .externalRotation, .webhookFailing:
            return false
        }
    }

    private var isAboutDailyQuota: Bool {
        guard case .quotaUsedUp(_, let isDaily) = self else { return false }
        return isDaily
    }
}
