package import KeeperCore
package import Localization

/// Something that an operator should look at.
///
/// To raise one, put it on the node's `AlarmBoard`. It then appears on the console, in the metric `wxkeeper_alarms`,
/// in the log and at the webhook, until its source takes it off the board.
package struct Alarm: Hashable, Sendable {
    /// What an alarm is about, which stays the same while its message changes.
    package struct Subject: Hashable, Sendable {
        /// Kinds that turn into each other share a topic, so that no false all-clear is sent between them.
        package var topic: String
        package var credentialID: CredentialID?
        /// Distinguishes alarms on the same topic, for example by the name of a node, a subscriber or a path.
        package var name: String?

        package init(topic: String, credentialID: CredentialID? = nil, name: String? = nil) {
            self.topic = topic
            self.credentialID = credentialID
            self.name = name
        }
    }

    /// The name that monitoring sees.
    package let kind: String
    package var subject: Subject
    /// Alarms about different apps are reported together if their kinds and messages are equal.
    package let message: Message

    /// Whether the alarm is sent to the webhook immediately, rather than after it has lasted for a minute.
    package var isUrgent: Bool
    /// How often the alarm is sent to the webhook again while it lasts.
    package var reminderInterval = Duration.seconds(3600)
    /// Identifies what the operator has to do.
    ///
    /// When it changes to another non-nil value, the alarm is sent again.
    package var remedy: String?
    /// Whether the alarm is logged when it is raised.
    ///
    /// Turn this off if its cause is already logged.
    package var isLogged = true

    /// The subjects whose alarms cannot be observed while this one lasts, and so must not get an all-clear.
    package var hiddenSubjects: [Subject] = []
    /// The subject whose alarm already states this one's cause, so that a chat message can omit this one.
    package var explainedBy: Subject?

    /// Makes an alarm whose kind is the message's code, unless `kind` is given.
    ///
    /// - Parameters:
    ///   - credentialID: The token or ticket that it is about. The alarm ends when that app is removed.
    ///   - name: See `Subject.name`.
    package init(
        _ message: Message,
        kind: String? = nil,
        about credentialID: CredentialID? = nil,
        name: String? = nil,
        isUrgent: Bool = false
    ) {
        self.kind = kind ?? message.code
        self.message = message
        self.isUrgent = isUrgent
        subject = Subject(topic: self.kind, credentialID: credentialID, name: name)
    }

    /// The token or ticket, or nil if the alarm is about something else.
    package var credentialID: CredentialID? { subject.credentialID }
}

extension [Alarm] {
    /// Sorted by severity.
    ///
    /// Alarms of equal severity keep their order.
    package var sortedBySeverity: [Alarm] {
        sorted { $0.message.severity > $1.message.severity }
    }
}
