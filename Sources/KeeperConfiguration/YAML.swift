import CLibYAML

/// A part of a YAML document, with its line.
struct YAML {
    enum Content {
        case null
        case text(String)
        case list([YAML])
        case mapping([(key: String, value: YAML)])
    }

    var content: Content
    /// Counts from 1; the value of a key has the line of that key.
    var line: Int?
}

/// Builds a `YAML` tree from the events of libyaml.
///
/// Yams would do this too, but its tree has no bounds, its errors quote lines that may contain a secret, and it links
/// 34 MB of locale data.
@safe final class YAMLParser {
    struct Failure: Error {
        var line: Int?
        var found: Words
        var allowed: Words = ("one YAML document, indented with spaces", "一份用空格缩进的 YAML 文档")
    }

    private enum Event {
        case scalar(String, isPlain: Bool)
        case list, mapping, end
    }

    private static let depthLimit = 16
    private static let eventLimit = 2_000_000
    /// libyaml keeps a pointer to its parser, so the parser must not move.
    private let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    private let input: UnsafeMutableBufferPointer<UInt8>
    private var line = 1
    private var eventCount = 0

    /// Takes UTF-8, or UTF-16 with a byte order mark.
    init(_ bytes: [UInt8]) {
        unsafe input = .allocate(capacity: bytes.count + 1)
        _ = unsafe input.initialize(fromContentsOf: bytes)
        unsafe yaml_parser_initialize(parser)
        unsafe yaml_parser_set_input_string(parser, input.baseAddress, bytes.count)
    }

    deinit {
        unsafe yaml_parser_delete(parser)
        unsafe parser.deallocate()
        unsafe input.deallocate()
    }

    /// The document, or as much of it as contains all of the top-level `keys`.
    func document(until keys: Set<String>? = nil) throws(Failure) -> YAML {
        guard let root = try value(depth: 0, until: keys) else { return YAML(content: .null, line: 1) }
        if keys == nil, let second = try value(depth: 0) {
            throw Failure(line: second.line, found: ("a second document", "文件里有多份文档"))
        }
        return root
    }

    /// Nil at the end of the enclosing list, mapping or file.
    private func value(depth: Int, until keys: Set<String>? = nil) throws(Failure) -> YAML? {
        guard depth < Self.depthLimit, eventCount < Self.eventLimit else {
            throw Failure(
                line: line,
                found: ("deep nesting or too many values", "嵌套过深或内容过多"),
                allowed: (
                    "\(Self.depthLimit) levels and \(Self.eventLimit) values",
                    "最多 \(Self.depthLimit) 层、\(Self.eventLimit) 个值"
                )
            )
        }
        let (event, start) = (try nextEvent(), line)
        switch event {
        case .end:
            return nil
        case .scalar(let text, let isPlain):
            let isNull = isPlain && ["", "~", "null", "Null", "NULL"].contains(text)
            return YAML(content: isNull ? .null : .text(text), line: start)
        case .list:
            var items: [YAML] = []
            while let item = try value(depth: depth + 1) { items.append(item) }
            return YAML(content: .list(items), line: start)
        case .mapping:
            var entries: [(key: String, value: YAML)] = []
            var missing = keys
            while missing?.isEmpty != true, let key = try value(depth: depth + 1) {
                guard case .text(let name) = key.content, let value = try value(depth: depth + 1) else {
                    throw Failure(line: key.line, found: ("a key that is not a word", "无效的键名"))
                }
                entries.append((name, YAML(content: value.content, line: key.line)))
                missing?.remove(name)
            }
            return YAML(content: .mapping(entries), line: start)
        }
    }

    private func nextEvent() throws(Failure) -> Event {
        var event = unsafe yaml_event_t()
        guard unsafe yaml_parser_parse(parser, &event) == 1 else { throw syntaxError }
        defer { unsafe yaml_event_delete(&event) }
        line = unsafe event.start_mark.line + 1
        eventCount += 1
        switch unsafe event.type {
        case YAML_SCALAR_EVENT:
            let scalar = unsafe event.data.scalar
            let text = unsafe String(
                decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length),
                as: UTF8.self
            )
            return unsafe .scalar(text, isPlain: scalar.style == YAML_PLAIN_SCALAR_STYLE)
        case YAML_SEQUENCE_START_EVENT: return .list
        case YAML_MAPPING_START_EVENT: return .mapping
        case YAML_ALIAS_EVENT:
            throw Failure(line: line, found: ("an alias", "不支持别名（*）"), allowed: ("the value itself", "直接写出的值"))
        case YAML_STREAM_START_EVENT, YAML_DOCUMENT_START_EVENT, YAML_DOCUMENT_END_EVENT: return try nextEvent()
        default: return .end
        }
    }

    /// libyaml's descriptions are constants, so they never contain text from the file.
    private var syntaxError: Failure {
        let state = unsafe parser.pointee
        let problem = unsafe state.problem.map { unsafe String(cString: $0) } ?? "out of memory"
        let found = ("invalid YAML (\(problem))", "YAML 语法错误（\(problem)）")
        guard unsafe state.error == YAML_READER_ERROR else {
            return unsafe Failure(line: state.problem_mark.line + 1, found: found)
        }
        let line = unsafe input.prefix(state.problem_offset).count { $0 == UInt8(ascii: "\n") } + 1
        return Failure(line: line, found: found, allowed: ("text in UTF-8, not GBK", "UTF-8 编码的文本，不能是 GBK"))
    }
}
