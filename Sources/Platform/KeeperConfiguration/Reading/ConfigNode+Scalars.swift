import Basics
import FoundationEssentials

extension ConfigNode {
    private static let maxRate = 1_000_000
    private static let maxCount = 1_000_000_000
    private static let maxTextBytesFromAPI = 1024

    /// Substitutes each `${NAME}` and converts the text, rejecting it if `convert` returns nil.
    func read<Result>(_ allowed: @autoclosure () -> Allowed, _ convert: (String) -> Result?) -> Result? {
        guard hasValue || isRequired else { return nil }

        if let written {
            guard let text = text(of: written) else { return nil }
            if let result = convert(text) { return result }
        }
        reject(allowed: allowed())
        return nil
    }

    private func text(of written: String) -> String? {
        if isFromVariable { return written }
        guard reader.isFromAPI else { return substitutingVariables(in: written) }

        guard written.utf8.count <= Self.maxTextBytesFromAPI else {
            reject(allowed: .text(maxBytes: Self.maxTextBytesFromAPI))
            return nil
        }
        return written
    }

    /// Reads text that needs no conversion.
    func text(_ allowed: @autoclosure () -> Allowed, where isAllowed: (String) -> Bool = { _ in true }) -> String? {
        read(allowed()) { isAllowed($0) ? $0 : nil }
    }

    func name(punctuation: String = "._-") -> String? {
        text(.name(punctuation: punctuation)) { $0.isName(punctuation: punctuation) }
    }

    func word(of words: [String]) -> String? {
        text(.oneOf(words, insteadOf: written ?? "")) { words.contains(where: $0.hasSameBytes) }
    }

    func choice<Choice: RawRepresentable<String>>(of choices: [Choice]) -> Choice? {
        guard let word = word(of: choices.map(\.rawValue)) else { return nil }
        return Choice(rawValue: word)
    }

    func flag() -> Bool? {
        guard let word = word(of: ["true", "false"]) else { return nil }
        return word == "true"
    }

    func duration(in range: ClosedRange<Duration>, orZero: Bool = false) -> Duration? {
        read(.duration(in: range, orZero: orZero)) { text in
            guard let duration = Duration(text: text) else { return nil }
            if orZero && duration == .zero { return duration }
            return range.contains(duration) ? duration : nil
        }
    }

    /// Reads a rate per second, such as `100/s`.
    func rate() -> Int? {
        read(.rate(max: Self.maxRate)) { text in
            guard text.hasSuffix("/s"), let count = Int(text.dropLast(2)) else { return nil }
            return (1...Self.maxRate).contains(count) ? count : nil
        }
    }

    /// Reads a positive whole number.
    func count() -> Int? {
        read(.count(max: Self.maxCount)) { text in
            guard let count = Int(text) else { return nil }
            return (1...Self.maxCount).contains(count) ? count : nil
        }
    }

    /// Reads a size such as `256MB`, and returns it in bytes.
    func size(megabytes range: ClosedRange<Int>) -> Int? {
        read(.megabytes(in: range)) { text in
            guard text.hasSuffix("MB"), let count = Int(text.dropLast(2)), range.contains(count) else { return nil }
            return count << 20
        }
    }

    /// Reads a date such as `2027-01-31`, and returns the end of that day (UTC) as a Unix timestamp.
    func endOfDay() -> Int? {
        read(.date) { day in
            guard let start = Date(day: day) else { return nil }
            return Int(start.timeIntervalSince1970) + 86_400
        }
    }

    func networks(mayBeEmpty: Bool = true) -> [Network] {
        list(mayBeEmpty: mayBeEmpty).compactMap { item in
            item.read(.network) { Network($0) }
        }
    }

    /// Reads an HTTP URL to which a path can be appended, and returns it without a trailing slash.
    func baseURL(_ allowed: Allowed, where isAllowed: (HTTPURL) -> Bool) -> HTTPURL? {
        read(allowed) { text in
            guard !text.contains("?") else { return nil }
            guard var url = try? HTTPURL(text), isAllowed(url) else { return nil }

            if url.path.hasSuffix("/") {
                url.path.removeLast()
            }
            return url
        }
    }
}
