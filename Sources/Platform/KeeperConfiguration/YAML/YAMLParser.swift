import CLibYAML

/// Builds a `YAML` tree from libyaml's events.
///
/// We do not use Yams: it bounds neither the size of its tree nor aliases, and cannot stop early.
@safe final class YAMLParser {
    struct Failure: Error {
        var line: Int?
        var found: Found
        var allowed: Allowed = .oneDocument
    }

    private enum Event {
        /// A plain scalar is one without quotes.
        case scalar(String, isPlain: Bool)
        case listStart
        case mappingStart
        /// The end of a list, a mapping or the file.
        case end
    }

    private static let maxDepth = 16
    private static let maxEvents = 2_000_000
    private static let nullLiterals = ["", "~", "null", "Null", "NULL"]

    // SAFETY: libyaml keeps pointers to its parser and its input, so both are allocated at stable addresses. They live
    // from `init` to `deinit`, and no pointer into them leaves this class.
    private let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    private let input: UnsafeMutableBufferPointer<UInt8>

    /// The line on which the latest event starts.
    private var line = 1
    private var latestScalar = ""
    private var eventCount = 0

    /// Creates a parser for UTF-8, or for UTF-16 with a byte order mark.
    init(_ bytes: [UInt8]) {
        // SAFETY: libyaml is given only the initialized bytes. The extra byte ensures that an empty file has an
        // address.
        unsafe input = .allocate(capacity: bytes.count + 1)
        _ = unsafe input.initialize(fromContentsOf: bytes)
        unsafe yaml_parser_initialize(parser)
        unsafe yaml_parser_set_input_string(parser, input.baseAddress, bytes.count)
    }

    deinit {
        // SAFETY: The parser is deleted before the memory that it points to is freed.
        unsafe yaml_parser_delete(parser)
        unsafe parser.deallocate()
        unsafe input.deallocate()
    }

    /// Parses the document, stopping early once all of the top-level `keys` have been seen.
    func document(until keys: Set<String>? = nil) throws(Failure) -> YAML {
        guard let root = try nextValue(depth: 0, until: keys) else { return YAML(content: .null, line: 1) }

        if keys == nil, let second = try nextValue(depth: 0) {
            throw Failure(line: second.line, found: .secondDocument)
        }
        return root
    }

    /// Returns nil at the end of the enclosing list, mapping or file.
    private func nextValue(depth: Int, until keys: Set<String>? = nil) throws(Failure) -> YAML? {
        guard depth < Self.maxDepth, eventCount < Self.maxEvents else {
            let allowed = Allowed.documentSize(levels: Self.maxDepth, values: Self.maxEvents)
            throw Failure(line: line, found: .oversizedDocument, allowed: allowed)
        }

        let event = try nextEvent()
        let startLine = line
        switch event {
        case .scalar(let text, let isPlain):
            let isNull = isPlain && Self.nullLiterals.contains(text)
            return YAML(content: isNull ? .null : .text(text), line: startLine)
        case .listStart:
            return YAML(content: .list(try items(depth: depth + 1)), line: startLine)
        case .mappingStart:
            return YAML(content: .mapping(try entries(depth: depth + 1, until: keys)), line: startLine)
        case .end:
            return nil
        }
    }

    private func items(depth: Int) throws(Failure) -> [YAML] {
        var items: [YAML] = []
        while let item = try nextValue(depth: depth) {
            items.append(item)
        }
        return items
    }

    private func entries(depth: Int, until keys: Set<String>?) throws(Failure) -> [YAML.Entry] {
        var entries: [YAML.Entry] = []
        var missingKeys = keys
        while let key = try nextValue(depth: depth) {
            guard let name = key.text, var value = try nextValue(depth: depth) else {
                throw Failure(line: key.line, found: .invalidKey)
            }
            value.line = key.line
            entries.append(YAML.Entry(key: name, value: value))

            missingKeys?.remove(name)
            if missingKeys?.isEmpty == true { break }
        }
        return entries
    }

    private func nextEvent() throws(Failure) -> Event {
        // SAFETY: An event owns its text until it is deleted, and the text is copied before that. Its `data` is a
        // union, and we read only the member that matches `type`.
        var event = unsafe yaml_event_t()
        guard unsafe yaml_parser_parse(parser, &event) == 1 else { throw syntaxError() }
        defer { unsafe yaml_event_delete(&event) }

        line = unsafe event.start_mark.line + 1
        eventCount += 1

        switch unsafe event.type {
        case YAML_SCALAR_EVENT:
            let scalar = unsafe event.data.scalar
            let bytes = unsafe UnsafeBufferPointer(start: scalar.value, count: scalar.length)
            let text = unsafe String(decoding: bytes, as: UTF8.self)
            latestScalar = text
            return unsafe .scalar(text, isPlain: scalar.style == YAML_PLAIN_SCALAR_STYLE)
        case YAML_SEQUENCE_START_EVENT:
            return .listStart
        case YAML_MAPPING_START_EVENT:
            return .mappingStart
        case YAML_ALIAS_EVENT:
            // With aliases, a few lines can expand to billions of values.
            throw Failure(line: line, found: .alias, allowed: .valueWithoutAlias)
        case YAML_STREAM_START_EVENT, YAML_DOCUMENT_START_EVENT, YAML_DOCUMENT_END_EVENT:
            return try nextEvent()
        default:
            return .end
        }
    }

    /// libyaml's descriptions are constants, so they never contain text from the file.
    private func syntaxError() -> Failure {
        // SAFETY: `problem` is null or a static C string, and `problem_offset` lies within the input.
        let state = unsafe parser.pointee
        let reason = unsafe state.problem.map { unsafe String(cString: $0) } ?? "out of memory"

        let isEncodingError = unsafe state.error == YAML_READER_ERROR
        guard isEncodingError else {
            let errorLine = unsafe state.problem_mark.line + 1
            return Failure(line: errorLine, found: .invalidYAML(reason: reason), allowed: advice(for: reason))
        }

        // For an encoding error, libyaml reports a byte offset instead of a line.
        let lineBreaks = unsafe input.prefix(state.problem_offset).count { $0 == UInt8(ascii: "\n") }
        return Failure(line: lineBreaks + 1, found: .invalidYAML(reason: reason), allowed: .utf8)
    }

    private func advice(for reason: String) -> Allowed {
        if reason.hasSuffix("cannot start any token") { return .noReservedCharacter }

        // In `{ id: ${NAME} }`, the value ends after the `$`, and the parser then stumbles over the brace.
        let isAtReference = reason.hasPrefix("did not find expected ','") && latestScalar.hasSuffix("$")
        return isAtReference ? .quotedReference : .oneDocument
    }
}
