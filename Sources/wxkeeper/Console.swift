import ArgumentParser
import Basics
import FoundationEssentials
import Glibc
import KeeperConfiguration
import KeeperMessages

let environment = ProcessInfo.processInfo.environment

/// The value of an environment variable; an empty one counts as unset.
func variable(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }

/// The language of the commands' output.
let language = Language(environment: environment)

func localized(_ english: String, _ chinese: String) -> String { language == .chinese ? chinese : english }

extension ArgumentHelp {
    static func text(_ english: String, _ chinese: String, value: String? = nil) -> ArgumentHelp {
        ArgumentHelp(localized(english, chinese), valueName: value)
    }
}

/// Unbuffered output that cannot carry terminal escape sequences.
enum Console {
    /// Throws if the line was not written, so that `wxkeeper token > file` fails on a full disk.
    static func print(_ text: String) throws(CommandError) {
        guard write(text.withoutControls(except: "\n") + "\n", to: STDOUT_FILENO) else { throw .cannotWrite("stdout") }
    }

    static func error(_ text: String) { write(text.withoutControls(except: "\n") + "\n", to: STDERR_FILENO) }

    static func warn(_ text: String) { error(localized("warning: ", "警告：") + text) }

    /// Writes all of `text` as it is; false, with `errno` set, if that fails.
    @discardableResult
    static func write(_ text: String, to descriptor: Int32) -> Bool {
        var rest = Array(text.utf8)
        while !rest.isEmpty {
            let count = unsafe Glibc.write(descriptor, rest, rest.count)
            guard count >= 0 || errno == EINTR || errno == EAGAIN else { return false }
            if count > 0 { rest.removeFirst(count) } else { usleep(1000) }
        }
        return true
    }

    /// Aligns rows of equal length; a Chinese character takes two columns.
    static func table(_ rows: [[String]]) -> String {
        func width(_ cell: String) -> Int { cell.unicodeScalars.reduce(0) { $0 + ($1.value >= 0x2E80 ? 2 : 1) } }
        let widths = (rows.first ?? []).indices.map { column in rows.map { width($0[column]) }.max() ?? 0 }
        let lines = rows.map { row in
            zip(row, widths).map { $0 + String(repeating: " ", count: $1 - width($0) + 2) }.joined().trimmed
        }
        return lines.joined(separator: "\n")
    }
}

extension String {
    /// The text as one word of a shell command.
    var shellQuoted: String {
        isName(punctuation: "._-/:", limit: .max) ? self : "'\(replacing("'", with: #"'\''"#))'"
    }
}

extension CommandError {
    /// Describes the system call that has just failed.
    static func cannotWrite(_ path: String, code: Int32 = errno) -> CommandError {
        let reason = unsafe String(cString: strerror(code))
        return CommandError(.failed, "cannot write \(path): \(reason)", "无法写入 \(path)：\(reason)")
    }
}
