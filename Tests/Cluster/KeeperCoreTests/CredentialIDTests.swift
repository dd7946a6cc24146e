import Testing

@testable import KeeperCore

struct CredentialIDTests {
    private let shop = AppID("wxshop")

    @Test func theTextFormIsTheAppIDAndTheTicketType() {
        #expect(CredentialID(shop).description == "wxshop")
        #expect(CredentialID(shop, ticket: .card).description == "wxshop#wx_card")
    }

    @Test(arguments: [nil] + TicketType.allCases)
    func theTextFormIsReadBack(ticket: TicketType?) {
        let id = CredentialID(shop, ticket: ticket)
        #expect(CredentialID(parsing: id.description) == id)
    }

    @Test(arguments: ["", "wxshop#", "wxshop#other", "wxshop#jsapi#"])
    func otherTextNamesNoTicket(text: String) {
        #expect(CredentialID(parsing: text) == CredentialID(AppID(text)))
    }

    @Test func ticketsSortBetweenTheirTokenAndTheNextApp() {
        let ids = [
            CredentialID(shop),
            CredentialID(shop, ticket: .agent),
            CredentialID(shop, ticket: .jsapi),
            CredentialID(AppID("wxshop-2")),
        ]
        #expect(ids.reversed().sorted() == ids)
    }
}
