package import KeeperConfiguration
package import KeeperCore
package import Localization

/// Something that an operator should look at.
///
/// To raise one, put it on the node's `AlarmBoard`. It then appears on the console, in the metric `wxkeeper_alarms`, in
/// the log and in webhook messages until its source removes it.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct Alarm: Hashable, Codable, Sendable {
    /// Identifies an alarm on every node, and across changes to its message.
    package struct Subject: Hashable, Codable, Sendable {
        /// Groups related kinds, so that a change from one to another does not send a false all-clear.
        package var topic: String
        package var credentialID: CredentialID?
        /// Distinguishes alarms on the same topic, for example by the name of a node, a subscriber or a path.
        package var name: String?
        /// The only node that has the fault, or nil if the alarm is about an app or the cluster.
        package var node: NodeName?
    }

    /// The name of its `AlarmKind`, which this version may not know if the alarm comes from another node.
    package var kind: String { message.code }
    package var subject: Subject
    /// Alarms about different apps are reported together if their kinds and messages are equal.
    package var message: Message

    /// Whether the alarm is sent to the webhook immediately, rather than once it adds up to a minute.
    package var isUrgent: Bool
    /// How often the alarm is resent to the webhook while it is active.
    package var reminderInterval = Duration.seconds(3600)
    /// Identifies what the operator has to do.
    ///
    /// When it changes to another non-nil value, the alarm is sent again.
    package var remedy: String?
    /// Whether the alarm is logged when it is raised.
    ///
    /// Turn this off if its cause is already logged.
    package var isLogged = true
    /// Whether the alarm appears only on the console, and not in the webhook, the log or the metrics.
    package var isConsoleOnly: Bool
    /// Whether the other nodes get the whole alarm although it is about the cluster, because they cannot see the fault.
    package var isRelayed = false

    /// The app or client that the alarm is about, if `credentialID` does not say so.
    package var owner: DirectoryItem?
    /// The subscriber that the alarm is about, which may be an earlier holder's (see `Tenures`).
    var subscriber: Subscriber.ID?
    /// How far back the facts in the message go, in Unix milliseconds, if they may be about an earlier holder.
    ///
    /// It is not encoded, because each node works out such alarms for itself.
    package var factsSince: Int?

    /// What confined clients see instead of this alarm, which may be about several teams' programs.
    ///
    /// Every node works these out for itself, so they are not encoded.
    var parts: [Alarm]?

    /// The names of the failing series that share this alarm.
    ///
    /// The subject can change as series join or leave. No all-clear is sent while any of them is in another alarm.
    var series: Set<String> = []
    /// The nodes that knew of the fault when it was sent.
    var witnesses: Set<NodeName> = []

    private enum CodingKeys: String, CodingKey {
        case subject, message, isUrgent, reminderInterval, remedy, isLogged, isConsoleOnly, isRelayed, owner
        case subscriber, series, witnesses
    }

    /// Creates an alarm.
    ///
    /// - Parameters:
    ///   - message: Its code is replaced with the kind's name.
    ///   - credentialID: The affected token or ticket. The alarm clears when its app is removed.
    ///   - name: See `Subject.name`.
    package init(
        _ kind: AlarmKind,
        message: Message,
        about credentialID: CredentialID? = nil,
        name: String? = nil,
        isUrgent: Bool = false
    ) {
        self.message = message
        self.message.code = kind.name
        self.isUrgent = isUrgent
        isConsoleOnly = kind.isConsoleOnly
        subject = Subject(topic: kind.topic, credentialID: credentialID, name: name)
    }

    /// Creates an alarm whose text is used nowhere else.
    ///
    /// See `Message` for the parts of the text.
    package init(
        _ kind: AlarmKind,
        name: String? = nil,
        isUrgent: Bool = false,
        severity: Severity,
        summary: Localized,
        advice: Localized? = nil,
        consequence: Localized? = nil,
        cause: Message? = nil
    ) {
        let message = Message(
            code: kind.name,
            severity: severity,
            summary: summary,
            advice: advice,
            consequence: consequence,
            cause: cause
        )
        self.init(kind, message: message, name: name, isUrgent: isUrgent)
    }

    /// The token or ticket, or nil if the alarm is about something else.
    package var credentialID: CredentialID? { subject.credentialID }

    /// Returns the alarm with an `owner`, so that the owner's team sees it.
    package func owned(by owner: DirectoryItem) -> Alarm {
        var alarm = self
        alarm.owner = owner
        return alarm
    }

    /// Returns the alarm with a `subscriber`, so that its team sees it.
    package func owned(by subscriber: Subscriber.ID) -> Alarm {
        var alarm = owned(by: .app(subscriber.app))
        alarm.subscriber = subscriber
        return alarm
    }

    /// Returns the alarm as a fault of one node.
    package func about(_ node: NodeName) -> Alarm {
        var alarm = self
        alarm.subject.node = node
        return alarm
    }
}

extension [Alarm] {
    /// The alarms sorted from most to least severe.
    ///
    /// Alarms of equal severity keep their order.
    package var sortedBySeverity: [Alarm] {
        sorted { $0.message.severity > $1.message.severity }
    }
}
