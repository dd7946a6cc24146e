import Basics
import KeeperConfiguration
import KeeperCore

let shop = AppID("wxshop")
let blog = AppID("wxblog")
let shopToken = CredentialID(shop)
let shopTicket = CredentialID(shop, ticket: .jsapi)
let appSecret = "app-secret-0123456789"

func makeApp(
    _ id: AppID = shop,
    secret: String = appSecret,
    tickets: [TicketType] = [],
    mirror: String? = nil
) -> App {
    var app = App(id: id, name: "商城", secret: Secret(secret), tickets: tickets)
    if let mirror {
        app.mirrors = [MirrorKey(mirror, .token)]
    }
    return app
}

/// A configuration with one app and the sections in `yaml`.
func makeConfiguration(_ yaml: String) throws -> Configuration {
    try Configuration(yaml: "apps: [{ appid: wxshop, secret: { value: \(appSecret) } }]\n" + yaml)
}
