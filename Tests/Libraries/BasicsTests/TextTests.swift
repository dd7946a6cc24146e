import Basics
import Testing

struct TextTests {
    @Test func `form parsing preserves order, duplicates and malformed escapes`() {
        let fields = Form.fields(ArraySlice("a=1+%32&&%61=%4&b".utf8))
        #expect(fields.map(\.name) == ["a", "a", "b"])
        #expect(fields.map(\.value) == ["1 2", "%4", ""])
    }

    @Test func `part of a secret is redacted too`() {
        #expect("got 3456789, pw".redacting(["0123456789abcdef", "pw", ""]) == "got <redacted>, <redacted>")
    }

    @Test func `only a near miss gets a suggestion`() {
        let known = ["appid", "type"]
        #expect(Suggestion.closest(to: "appId", among: known) == "appid")
        #expect(Suggestion.closest(to: "tpye", among: known) == "type")
        #expect(Suggestion.closest(to: "secret", among: known) == nil)
    }

    @Test func `case-insensitive comparison applies only to ASCII letters`() {
        let kelvinSign = "\u{212A}"
        #expect("Keep-Alive".equalsIgnoringCase("keep-ALIVE"))
        #expect(!"keep".equalsIgnoringCase("keeper"))
        #expect(!"[".equalsIgnoringCase("{"))
        #expect(!"É".equalsIgnoringCase("é"))
        #expect(!kelvinSign.equalsIgnoringCase("k"))
    }

    @Test func `text is ASCII only if every byte is`() {
        #expect("wx1".isASCII)
        // A slice of a non-ASCII string may not have Swift's ASCII flag set, so this exercises the byte scan.
        #expect("中wx1".dropFirst().description.isASCII)
        #expect(!"wx1\u{301}".isASCII)
    }
}
