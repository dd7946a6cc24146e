import Basics
import Glibc
import Synchronization

/// Unbuffered terminal output that filters out control characters.
enum Terminal {
    /// Whether `print` has been called.
    static let hasPrinted = Atomic(false)

    /// Writes a line to standard output.
    ///
    /// - Throws: If the line was not written, so that `wxkeeper token > file` fails on a full disk.
    static func print(_ text: String) throws(CommandError) {
        hasPrinted.store(true, ordering: .relaxed)
        let isWritten = write(line(text), to: STDOUT_FILENO)
        guard isWritten else { throw .cannotWrite("stdout") }
    }

    static func print(json fields: [String: String]) throws(CommandError) {
        try print(String(utf8: JSON.encode(fields)))
    }

    /// Writes a line to standard error.
    static func error(_ text: String) {
        write(line(text), to: STDERR_FILENO)
    }

    static func warn(_ text: String) {
        error(CommandPhrase.warningLabel.translated + text)
    }

    /// Clears the screen if standard output is a terminal.
    static func clearScreen() {
        guard isatty(STDOUT_FILENO) == 1 else { return }
        write("\u{1B}[H\u{1B}[J", to: STDOUT_FILENO)
    }

    /// Replaces the last line of standard error if that is a terminal, or clears it if `text` is nil.
    static func showProgress(_ text: String?) {
        guard isatty(STDERR_FILENO) == 1 else { return }
        write("\r\u{1B}[K" + (text ?? ""), to: STDERR_FILENO)
    }

    /// Writes all of `text`, without sanitizing it.
    ///
    /// - Returns: False, with `errno` set, if that fails.
    @discardableResult
    static func write(_ text: String, to descriptor: Int32) -> Bool {
        var unwritten = Array(text.utf8)
        while !unwritten.isEmpty {
            // SAFETY: `write` reads at most `count` bytes and does not retain the pointer.
            let written = unsafe Glibc.write(descriptor, unwritten, unwritten.count)
            if written > 0 {
                unwritten.removeFirst(written)
            } else if written == 0 || errno == EINTR || errno == EAGAIN {
                // Another program may have made a shared descriptor non-blocking, so wait and retry.
                usleep(1000)
            } else {
                return false
            }
        }
        return true
    }

    private static func line(_ text: String) -> String {
        text.withoutControls(except: "\n") + "\n"
    }
}
