public import ArgumentParser
import Basics
import FoundationEssentials
public import Logging

/// The log output format.
///
/// Each entry is a single line, whatever characters it contains.
enum LogFormat: String, CaseIterable, ExpressibleByArgument {
    case text
    case json

    private struct Field {
        let name: String
        let value: Logger.MetadataValue
    }

    func line(level: Logger.Level, node: String, message: String, metadata: Logger.Metadata) -> String {
        let now = Date.now
        let standardFields = [
            Field(name: "time", value: .string(now.rfc3339(utcOffset: now.localUTCOffset))),
            Field(name: "level", value: .string(level.rawValue)),
            Field(name: "node.id", value: .string(node)),
            Field(name: "message", value: .string(message)),
        ]
        let standardNames = standardFields.map(\.name)
        let extraFields = metadata.map { Field(name: $0.key, value: $0.value) }
            .filter { !standardNames.contains($0.name) }
            .sorted { $0.name < $1.name }

        let line: String
        switch self {
        case .text:
            let values = standardFields.map(\.value.description)
            let pairs = extraFields.map { "\($0.name)=\($0.value.word)" }
            line = (values + pairs).joined(separator: "  ")
        case .json:
            let members = (standardFields + extraFields).map { "\(JSON.quoted($0.name)):\($0.value.json)" }
            line = "{" + members.joined(separator: ",") + "}"
        }
        return line.withoutControls() + "\n"
    }
}

extension Logger.Level: @retroactive ExpressibleByArgument {}

extension Logger.MetadataValue {
    /// The value, quoted if it is empty or contains spaces or special characters.
    fileprivate var word: String {
        let text = description
        let isPlain = !text.isEmpty && text.utf8.allSatisfy { $0.isVisible && $0 != UInt8(ascii: "\"") }
        return isPlain ? text : JSON.quoted(text)
    }

    /// The value as JSON.
    ///
    /// Everything except Booleans is encoded as a string.
    fileprivate var json: String {
        if case .stringConvertible(let flag as Bool) = self {
            return flag.description
        }
        return JSON.quoted(description)
    }
}
