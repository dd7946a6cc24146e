import Basics
import FoundationEssentials
import Testing

struct TimeTests {
    private let date = Date(timeIntervalSince1970: 1_700_000_000.25)

    @Test(arguments: ["0s", "375ms", "1.5s", "90s", "5m", "2h"])
    func `a duration round-trips through its string form`(text: String) {
        #expect(Duration(text: text)?.text == text)
    }

    @Test(arguments: ["", "5", "s", "-1s", "1e3s", "0.5ms", "1.2.3s", "５s", "99999999999999999999h"])
    func `a duration needs a plain number and a unit`(text: String) {
        #expect(Duration(text: text) == nil)
    }

    @Test func `a formatted timestamp includes the date and time zone`() {
        #expect(date.rfc3339(utcOffset: 28_800) == "2023-11-15T06:13:20.250+08:00")
        #expect(date.httpDate == "Tue, 14 Nov 2023 22:13:20 GMT")
    }

    @Test(arguments: [0, 28_800, -12_600])
    func `a timestamp round-trips in any time zone`(utcOffset: Int) {
        #expect(Date(rfc3339: date.rfc3339(utcOffset: utcOffset)) == date)
    }

    @Test(arguments: ["2023-02-30", "2023-2-3", "2023-02-03T00:00:00Z", "999999-1-1", "9999999999", ""])
    func `a day must exist and be written in full`(text: String) {
        #expect(Date(day: text) == nil)
    }

    @Test(arguments: ["2023-11-15T06:13:20", ""])
    func `a timestamp needs a time zone`(text: String) {
        #expect(Date(rfc3339: text) == nil)
    }
}
