import Basics
package import Localization

/// An event on a drill's timeline.
package struct DrillNote: Sendable {
    /// The time since the start of the drill.
    package let time: Duration
    package let text: Localized

    package init(time: Duration, text: Localized) {
        self.time = time
        self.text = text
    }

    /// The note as one line for a terminal.
    package func line(in language: Language) -> String {
        time.secondsText.rightAligned(toWidth: 8) + "  " + text.text(in: language)
    }
}

extension Duration {
    /// The duration as text, such as `1250 ms`.
    package var millisecondsText: String { "\(milliseconds) ms" }

    /// The duration as text, such as `1.2 s`.
    package var secondsText: String {
        let tenths = milliseconds / 100
        return "\(tenths / 10).\(tenths % 10) s"
    }
}
