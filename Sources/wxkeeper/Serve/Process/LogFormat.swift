public import ArgumentParser
import Basics
import FoundationEssentials
public import Logging

/// The format of a log entry, which is always a single line regardless of the characters in its text.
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
    /// The value, in quotes if it could be mistaken for several fields or for none.
    fileprivate var word: String {
        let text = description
        let isPlain = !text.isEmpty && text.utf8.allSatisfy { $0.isVisible && $0 != UInt8(ascii: "\"") }
        return isPlain ? text : JSON.quoted(text)
    }

    /// A Boolean stays one, and everything else becomes a string.
    fileprivate var json: String {
        if case .stringConvertible(let flag as Bool) = self {
            return flag.description
        }
        return JSON.quoted(description)
    }
}
