import Basics
import CExpat

/// Reads one child of an XML document's root, with expat.
///
/// A DOCTYPE ends the parsing, so no entity can be declared, and none is ever expanded or fetched.
@safe final class XMLReader {
    /// Expat allocates for each open element, and WeChat's deepest messages have about ten levels.
    private static let maxDepth = 64
    /// Each new name costs expat a microsecond, and a body has room for tens of thousands.
    private static let maxElements = 5000
    private static let childDepth = 2

    private let parser: XML_Parser
    private let wantedName: String
    private var depth = 0
    private var elementCount = 0
    private var isInWantedChild = false
    /// Nil until the child has begun.
    private var text: [UInt8]?

    /// The text of the first child with this name; nil if there is none, or the document is not well-formed UTF-8.
    static func text(ofChild name: String, in document: [UInt8]) -> String? {
        guard let reader = XMLReader(childName: name), reader.parse(document) else { return nil }
        return reader.text.map { String(utf8: $0) }
    }

    private init?(childName: String) {
        // SAFETY: Expat copies the name of the encoding, which overrides any that the document declares.
        guard let parser = unsafe XML_ParserCreate("UTF-8") else { return nil }
        unsafe self.parser = parser
        wantedName = childName
    }

    deinit {
        // SAFETY: Nothing else has the parser.
        unsafe XML_ParserFree(parser)
    }

    private func parse(_ document: [UInt8]) -> Bool {
        guard let byteCount = Int32(exactly: document.count) else { return false }

        // SAFETY: Expat calls the handlers only during `XML_Parse`, while `self` is alive. It passes them a name that
        // ends in a null byte, or text together with its count, and they copy what they keep.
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
            unsafe XMLReader.reader(context).add(Array(UnsafeRawBufferPointer(start: text, count: Int(count))))
        }

        let isFinal: Int32 = 1
        let characters = document.map(CChar.init(truncatingIfNeeded:))
        return unsafe XML_Parse(parser, characters, byteCount, isFinal) == XML_STATUS_OK
    }

    private static func reader(_ context: UnsafeMutableRawPointer?) -> XMLReader {
        // SAFETY: This is the pointer that `parse` has given to expat.
        unsafe Unmanaged<XMLReader>.fromOpaque(context!).takeUnretainedValue()
    }

    // MARK: What expat finds

    private func beginElement(_ name: String) {
        depth += 1
        elementCount += 1
        if depth > Self.maxDepth || elementCount > Self.maxElements {
            stop()
        }
        if depth == Self.childDepth, text == nil, name.hasSameBytes(as: wantedName) {
            isInWantedChild = true
            text = []
        }
    }

    private func endElement() {
        if depth == Self.childDepth {
            isInWantedChild = false
        }
        depth -= 1
    }

    private func add(_ characters: [UInt8]) {
        guard isInWantedChild else { return }
        text?.append(contentsOf: characters)
    }

    private func stop() {
        let isResumable: XML_Bool = 0
        // SAFETY: Only handlers call this, which is when expat allows it.
        unsafe XML_StopParser(parser, isResumable)
    }
}
