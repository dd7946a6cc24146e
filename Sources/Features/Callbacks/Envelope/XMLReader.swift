import Basics
import CExpat

/// Reads selected children of an XML document's root element, using expat.
///
/// Parsing stops at a DOCTYPE, so entities can never be declared, expanded or fetched.
@safe final class XMLReader {
    /// The nesting limit.
    ///
    /// Expat allocates memory for each open element, and WeChat's deepest messages have about ten levels.
    private static let maxDepth = 64
    /// The maximum number of elements to parse.
    ///
    /// Each new name costs expat a microsecond, and a body can hold tens of thousands.
    private static let maxElements = 5000
    private static let childDepth = 2

    private let parser: XML_Parser
    private let wantedNames: [String]
    private var depth = 0
    private var elementCount = 0
    /// The name of the wanted child that is currently being read.
    private var currentName: String?
    private var texts: [String: [UInt8]] = [:]

    /// Returns the text of the first child element with each name.
    ///
    /// Parsing stops at the first XML or UTF-8 error.
    static func texts(ofChildren names: [String], in document: [UInt8]) -> [String: String] {
        guard let reader = XMLReader(childNames: names) else { return [:] }
        _ = reader.parse(document)
        if let unfinishedName = reader.currentName {
            reader.texts[unfinishedName] = nil
        }
        return reader.texts.mapValues { String(utf8: $0) }
    }

    static func isWellFormed(_ document: [UInt8]) -> Bool {
        XMLReader(childNames: [])?.parse(document) ?? false
    }

    private init?(childNames: [String]) {
        // SAFETY: Expat copies the name of the encoding, which overrides any that the document declares.
        guard let parser = unsafe XML_ParserCreate("UTF-8") else { return nil }
        unsafe self.parser = parser
        wantedNames = childNames
    }

    deinit {
        // SAFETY: Nothing else references the parser.
        unsafe XML_ParserFree(parser)
    }

    private func parse(_ document: [UInt8]) -> Bool {
        guard let byteCount = Int32(exactly: document.count) else { return false }

        // SAFETY: Expat calls the handlers only during `XML_Parse`, while `self` is alive. It passes them a
        // null-terminated name or text with its length, and they copy anything that they keep.
        unsafe XML_SetUserData(parser, Unmanaged.passUnretained(self).toOpaque())
        unsafe XML_SetStartDoctypeDeclHandler(parser) { context, _, _, _, _ in
            unsafe XMLReader.reader(context).stop()
        }
        unsafe XML_SetStartElementHandler(parser) { context, name, _ in
            unsafe XMLReader.reader(context).beginElement(String(cString: name!))
        }
        unsafe XML_SetEndElementHandler(parser) { context, _ in
            unsafe XMLReader.reader(context).endElement()
        }
        unsafe XML_SetCharacterDataHandler(parser) { context, text, count in
            let reader = unsafe XMLReader.reader(context)
            guard let name = reader.currentName else { return }
            let characters = unsafe Array(UnsafeRawBufferPointer(start: text, count: Int(count)))
            reader.texts[name]?.append(contentsOf: characters)
        }

        let isFinal: Int32 = 1
        let characters = document.map(CChar.init(truncatingIfNeeded:))
        return unsafe XML_Parse(parser, characters, byteCount, isFinal) == XML_STATUS_OK
    }

    private static func reader(_ context: UnsafeMutableRawPointer?) -> XMLReader {
        // SAFETY: This is the pointer that `parse` passed to expat.
        unsafe Unmanaged<XMLReader>.fromOpaque(context!).takeUnretainedValue()
    }

    // MARK: Parser events

    private func beginElement(_ name: String) {
        depth += 1
        elementCount += 1
        if depth > Self.maxDepth || elementCount > Self.maxElements {
            stop()
        }
        if depth == Self.childDepth, wantedNames.contains(where: name.hasSameBytes), texts[name] == nil {
            currentName = name
            texts[name] = []
        }
    }

    private func endElement() {
        if depth == Self.childDepth {
            currentName = nil
        }
        depth -= 1
    }

    private func stop() {
        let isResumable: XML_Bool = 0
        // SAFETY: This is called only from handlers, which is where expat allows it.
        unsafe XML_StopParser(parser, isResumable)
    }
}
