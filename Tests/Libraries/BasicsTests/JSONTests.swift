import Basics
import Testing

struct JSONTests {
    private let object = #" {"a":{"b":"}\""}, "\u0062" : "x\n", "c":null, "d":-1} "#.utf8

    @Test func `only top-level fields are returned`() throws {
        let fields = try #require(JSON.fields(object))
        #expect(fields.map(\.name) == ["a", "b", "d"])
        #expect(fields.map(\.value) == [#"{"b":"}\""}"#, "x\n", "-1"])
    }

    @Test func `a truncated object is rejected`() {
        for count in 0..<object.count - 1 {
            #expect(JSON.fields(object.prefix(count)) == nil)
        }
    }

    @Test func `a syntax error at the end of the input throws instead of crashing`() {
        let brackets = repeatElement(UInt8(ascii: "["), count: 513)
        #expect(throws: DecodingError.self) { try JSON.decode([Int].self, from: brackets) }
    }

    @Test func `string quoting matches the encoder`() {
        let asciiCharacters = (UInt8(0)...127).map { String(utf8: [$0]) }
        for text in asciiCharacters + ["", "a/b", "中文", "\u{2028}"] {
            #expect(JSON.quoted(text) == String(utf8: JSON.encode(text)))
        }
    }
}
