import Basics
import FoundationEssentials
import Synchronization
import Testing

struct ParsingTests {
    @Test func `durations need a unit, and print as they are written`() {
        for text in ["0s", "375ms", "1.5s", "90s", "5m", "2h"] { #expect(Duration(text: text)?.text == text) }
        for text in ["", "5", "s", "-1s", "1e3s", "0.5ms", "1.2.3s", "５s", "99999999999999999999h"] {
            #expect(Duration(text: text) == nil)
        }
    }

    @Test func `times carry their date and zone`() {
        let date = Date(timeIntervalSince1970: 1_700_000_000.25)
        #expect(date.rfc3339(utcOffset: 28_800) == "2023-11-15T06:13:20.250+08:00")
        #expect(date.httpDate == "Tue, 14 Nov 2023 22:13:20 GMT")
        for offset in [0, 28_800, -12_600] { #expect(Date(rfc3339: date.rfc3339(utcOffset: offset)) == date) }
        for text in ["2023-02-30T00:00:00Z", "2023-11-15T06:13:20", ""] { #expect(Date(rfc3339: text) == nil) }
    }

    @Test func `a network contains its addresses in either notation`() throws {
        let network = try #require(Network("10.1.0.0/16"))
        let addresses = ["10.1.255.255", "::ffff:10.1.0.0", "10.2.0.0", "::10.1.0.1"].compactMap { IPAddress($0) }
        #expect(addresses.map(network.contains) == [true, true, false, false])
        #expect(IPAddress("2001:db8::1")?.description == "2001:db8::1")
        for text in ["", "10.1.2.3/16", "10.0.0.0/33", "10.0.0", "1.1.1.1\0", "::/-1"] { #expect(Network(text) == nil) }
    }

    @Test func `a URL has one reading, and prints without its query`() throws {
        let url = try HTTPURL("https://[::1]/a/").appending(path: "/b?", query: [("secret", "x&y 中")])
        #expect(url.text == "https://[::1]/a/b%3F?secret=x%26y%20%E4%B8%AD")
        #expect("\(url)" == "https://[::1]/a/b%3F")
        #expect(try !HTTPURL("http://127.0.0.1.example").address.isLoopback)
        for text in ["ftp://a", "http://", "http://a@b", "http://a\\b", "http://a:0", "http://a/#b", "http://::1"] {
            #expect(throws: HTTPURL.Invalid.self) { try HTTPURL(text) }
        }
    }

    @Test func `forms keep order, duplicates and malformed escapes`() {
        #expect(Form.fields("a=1+%32&&%61=%4&b".utf8).map { "\($0):\($1)" } == ["a:1 2", "a:%4", "b:"])
    }

    @Test func `JSON members come from the top level only, and broken JSON is no crash`() {
        let json = #" {"a":{"b":"}\""}, "\u0062" : "x\n", "c":null, "d":-1} "#.utf8
        #expect(JSON.fields(json)?.map { "\($0)=\($1)" } == [#"a={"b":"}\""}"#, "b=x\n", "d=-1"])
        for count in 0..<json.count - 1 { #expect(JSON.fields(json.prefix(count)) == nil) }
        #expect(throws: DecodingError.self) { try JSON.decode([Int].self, from: repeatElement(0x5B, count: 513)) }
    }

    @Test func `part of a secret is redacted too`() {
        #expect("got 3456789, pw".redacting(["0123456789abcdef", "pw", ""]) == "got <redacted>, <redacted>")
    }

    @Test func `only a near miss gets a suggestion`() {
        let suggestions = ["appId", "tpye", "secret"].map { Suggestion.closest(to: $0, among: ["appid", "type"]) }
        #expect(suggestions == ["appid", "type", nil])
    }

    @Test func `an address outlives a silent name server, but not a denial`() async {
        let answers = Mutex<[HostNames.Answer]>([.success(["10.0.0.1"]), .failure(.noAnswer), .failure(.unknown)])
        let names = HostNames { _ in answers.withLock { $0.removeFirst() } }
        for expected in [["10.0.0.1"], ["10.0.0.1"], nil] {
            #expect((try? await names.addresses(of: "redis", within: .seconds(60))) == expected)
        }
    }
}
