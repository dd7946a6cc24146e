import Testing

@testable import KeeperCore

struct CredentialIDTests {
    private let shop = AppID("wxshop")

    @Test func `the description is the appid and the ticket type`() {
        #expect(CredentialID(shop).description == "wxshop")
        #expect(CredentialID(shop, ticket: .card).description == "wxshop#wx_card")
    }

    @Test(arguments: [nil] + TicketType.allCases)
    func `an id round-trips through its description`(ticket: TicketType?) {
        let id = CredentialID(shop, ticket: ticket)
        #expect(CredentialID(parsing: id.description) == id)
    }

    @Test(arguments: ["", "wxshop#", "wxshop#other", "wxshop#jsapi#"])
    func `text without a valid ticket suffix parses as an appid`(text: String) {
        #expect(CredentialID(parsing: text) == CredentialID(AppID(text)))
    }

    @Test func `tickets sort between their token and the next app`() {
        let ids = [
            CredentialID(shop),
            CredentialID(shop, ticket: .agent),
            CredentialID(shop, ticket: .jsapi),
            CredentialID(AppID("wxshop-2")),
        ]
        #expect(ids.reversed().sorted() == ids)
    }
}
