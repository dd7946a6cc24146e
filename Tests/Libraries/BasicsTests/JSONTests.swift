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

    @Test(arguments: [
        "1" + String(repeating: "0", count: 170) + "e-153",
        "-0." + String(repeating: "0", count: 170) + "1e188",
        "1.0000000000000001",
        "9007199254740993.5",
    ])
    func `a number with too many digits throws instead of crashing or being rounded`(number: String) {
        #expect(throws: (any Error).self) { try JSON.decode([Int].self, from: "[\(number)]".utf8) }
    }

    @Test func `extreme numbers and digits in strings survive encoding and decoding`() throws {
        struct Values: Codable, Equatable {
            var integer = Int128.min
            var unsigned = UInt64.max
            var duration = Duration.seconds(-86_400)
            var doubles = [0.1 + 0.2, -0.0, 1e16, Double.leastNonzeroMagnitude, Double.greatestFiniteMagnitude]
            var texts = ["\\", "\"" + String(repeating: "1", count: 200)]
        }

        #expect(try JSON.decode(Values.self, from: JSON.encode(Values())) == Values())
    }

    @Test func `string quoting matches the encoder`() {
        let asciiCharacters = (UInt8(0)...127).map { String(utf8: [$0]) }
        for text in asciiCharacters + ["", "a/b", "中文", "\u{2028}"] {
            #expect(JSON.quoted(text) == String(utf8: JSON.encode(text)))
        }
    }
}
