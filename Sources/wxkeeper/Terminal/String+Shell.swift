import Basics
import KeeperConfiguration

extension String {
    /// The text as one word of a shell command.
    var shellQuoted: String {
        let isPlainWord = isName(punctuation: "._-/:", limit: .max)
        if isPlainWord { return self }

        let escaped = replacing("'", with: #"'\''"#)
        return "'\(escaped)'"
    }
}
