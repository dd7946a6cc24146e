import Basics
import KeeperConfiguration

extension String {
    /// The string, quoted if necessary for use as a shell argument.
    var shellQuoted: String {
        let isPlainWord = isName(punctuation: "._-/:", limit: .max)
        if isPlainWord { return self }

        let escaped = replacing("'", with: #"'\''"#)
        return "'\(escaped)'"
    }
}
