/// A sample program that repeatedly sends one kind of request to the demo cluster.
struct DemoProgram: Sendable {
    enum Request: Equatable {
        case token
        case ticket
        case login
        case message(path: String)

        var path: String {
            switch self {
            case .token: "/token"
            case .ticket: "/ticket"
            case .login: "/sns/jscode2session"
            case .message(let path): path
            }
        }

        /// The permission that the program's client needs.
        var permission: String {
            switch self {
            case .token, .ticket: "read"
            case .login: "login"
            case .message: "call"
            }
        }
    }

    let client: String
    /// The address that the program appears to come from.
    let address: String
    let app: String
    let request: Request
    /// The mean time between requests at the busiest time of day.
    let interval: Duration
    /// The fraction of its messages that go to an unsubscribed user, from 0 to 1.
    var unsubscribedRatio = 0.0
}

// MARK: The programs

extension DemoProgram {
    static let newsletterApp = "wxdemoclassic00001"
    static let shopApp = "wxdemostable000001"
    static let officeApp = "wecom-demo"

    static let unsubscribedUser = "OPENID-UNSUBSCRIBED"
    /// A request shared by `campaign` and `orders`.
    ///
    /// `campaign` exhausts the daily quota, so `orders` fails too.
    static let templateMessage = Request.message(path: "/cgi-bin/message/template/send")

    static let campaign = DemoProgram(
        client: "campaign",
        address: "10.0.2.35",
        app: newsletterApp,
        request: templateMessage,
        interval: .seconds(6),
        unsubscribedRatio: 0.04
    )

    /// The client that is added at run time, and then gets a new key.
    static let crm = DemoProgram(
        client: "crm",
        address: "10.0.3.21",
        app: newsletterApp,
        request: .token,
        interval: .seconds(12)
    )

    /// A second `crm` machine that never received the new key.
    static let crmWithOldKey = DemoProgram(
        client: crm.client,
        address: "10.0.3.22",
        app: newsletterApp,
        request: .token,
        interval: .seconds(12)
    )

    /// The programs defined in the configuration files, one per client.
    static let fromFile = [
        campaign,
        DemoProgram(
            client: "orders",
            address: "10.0.2.21",
            app: newsletterApp,
            request: templateMessage,
            interval: .seconds(15),
            unsubscribedRatio: 0.03
        ),
        DemoProgram(
            client: "support-desk",
            address: "10.0.2.40",
            app: newsletterApp,
            request: .message(path: "/cgi-bin/message/custom/send"),
            interval: .seconds(7),
            unsubscribedRatio: 0.15
        ),
        DemoProgram(
            client: "website",
            address: "10.0.4.10",
            app: newsletterApp,
            request: .ticket,
            interval: .seconds(6)
        ),
        DemoProgram(client: "shop-api", address: "10.0.1.11", app: shopApp, request: .login, interval: .seconds(5)),
        DemoProgram(
            client: "shipping",
            address: "10.0.1.30",
            app: shopApp,
            request: .message(path: "/cgi-bin/message/subscribe/send"),
            interval: .seconds(12)
        ),
        DemoProgram(
            client: "on-call-bot",
            address: "10.0.9.5",
            app: officeApp,
            request: .message(path: "/cgi-bin/message/send"),
            interval: .seconds(30)
        ),
    ]

    static let all = fromFile + [crm, crmWithOldKey]
}
