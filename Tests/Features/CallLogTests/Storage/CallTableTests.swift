import FoundationEssentials
import Localization
import Testing

@testable import CallLog

@Suite struct CallTableTests {
    @Test func `each call keeps its error message, and a repeated message is stored once`() {
        let calls = ["shop", "crm", "shop"].map { client in
            var call = CallRecord(at: .now, client: client, app: "wx1", path: "/a/send")
            call.errorMessage = Localized(en: "\(client) was rejected", zh: "已拒绝 \(client)")
            return call
        }

        let rows = CallTable.rows(for: calls)

        #expect(CallTable.calls(in: rows) == calls)
        #expect(rows.count == calls.count + 2)
    }
}
