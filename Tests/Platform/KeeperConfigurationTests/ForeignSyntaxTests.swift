import Basics
import KeeperConfiguration
import RedisClient
import TestSupport
import Testing

/// Habits from `.env` files, Compose and Spring either work or are pointed out.
@Suite(.throttled) struct ForeignSyntaxTests {
    private let withPassword = cluster("redis://:${P}@localhost")

    private func password(in configuration: Configuration) -> String? {
        configuration.cluster?.redis.endpoints.first?.password?.reveal()
    }

    @Test(arguments: ["pw\r", "pw\n", "pw\r\n"])
    func `a line end is not inserted`(value: String) throws {
        let configuration = try read(withPassword, ["P": value])

        #expect(password(in: configuration) == "pw")
        #expect(configuration.warnings.isEmpty)
    }

    @Test(arguments: [
        (#""hunter2""#, "quotes"),
        ("'hunter2'", "quotes"),
        ("hunter2 # production", "comment"),
        ("hunter2 ", "ends with a space"),
        ("hunter2\u{A0}", "invisible character"),
        ("${HUNTER2}", "used literally"),
        ("$HUNTER2", "used literally"),
        ("$(HUNTER2)", "used literally"),
        ("export PASSWORD=hunter2", "NAME="),
    ])
    func `a doubtful value is used literally, with a warning that hides it`(value: String, hint: String) throws {
        let configuration = try read(withPassword, ["P": value])

        #expect(password(in: configuration) == value)
        expectOne(configuration.warnings, containing: hint)
        #expect(!"\(configuration.warnings)".lowercased().contains("hunter2"))
    }

    @Test(arguments: ["pa$$word", "a#b", "it's", "QUJDRA==", "QUJDREU=", "x$HOME", "$2b$12$abc", "a=b", "密码：一"])
    func `an ordinary password gets no warning`(value: String) throws {
        let configuration = try read(withPassword, ["P": value])

        #expect(password(in: configuration) == value)
        #expect(configuration.warnings.isEmpty)
    }

    @Test(arguments: [
        (cluster("redis://:$P@localhost"), [:], "Only ${NAME} is replaced"),
        (cluster("redis://:a$$b@localhost"), [:], "two dollar signs"),
        (cluster("redis://:${P}@localhost"), ["P": ""], "P: the variable is empty"),
        ("node: { state: ~/state }", [:], "home directory"),
        ("", ["WXKEEPER_STATE": #""/var/lib/w""#], "WXKEEPER_STATE: the quotes"),
        ("", ["WXKEEPER_ADMIN_KEY": "${THE_ADMIN_KEY_OF_PROD}"], "used literally"),
        ("", ["export WXKEEPER_NODE_ID": "a"], "WXKEEPER_NODE_ID: ignored"),
        ("", ["\u{FEFF}WXKEEPER_NODE_ID": "a"], "WXKEEPER_NODE_ID: ignored"),
        ("", ["WXKEEPER_APPSECRET_FILE": "/run/secrets/a"], "{ file: PATH }"),
    ])
    func `a valid setting that misleads gets a warning`(yaml: String, variables: [String: String], hint: String) throws
    {
        let warnings = try read(yaml, variables).warnings

        #expect(warnings.count { $0.description.contains(hint) } == 1, "\(warnings)")
    }

    @Test(arguments: [
        (cluster("redis://:${P:-hunter2}@h"), ["P": "x"], "a default"),
        (cluster("redis://:${P:hunter2}@h"), [:], "a default"),
        (cluster("redis://:${P}@h"), ["\u{FEFF}P": "hunter2"], "byte order mark"),
        (cluster("${U}"), ["U": #""redis://:hunter2@h""#], "U: the quotes"),
        ("", ["WXKEEPER_LISTEN": "127.0.0.1:2130 # hunter2"], "comment"),
        ("", ["WXKEEPER_SUBSCRIBER_NETWORKS": "10.0.0.0/8；10.1.0.0/16"], "full-width or invisible"),
        ("", ["WXKEEPER_APPSECRET": "", "WXKEEPER_APP_SECRET": "hunter2"], "Did you mean WXKEEPER_APPSECRET?"),
        ("node: { id: ${S} }", [:], "in quotes"),
        ("apps: [{ appid: wx2, secret: '${S}' }]", [:], "{ env: NAME }"),
        ("apps: [{ appid: wx2, secret: { env: '${P}' } }]", ["P": "hunter2"], "{ env: NAME }"),
        ("WXKEEPER_APPID=wx1\nWXKEEPER_APPSECRET=hunter2", [:], ".env file"),
    ])
    func `an error names the habit that caused it`(yaml: String, variables: [String: String], cause: String) {
        let text = errors(yaml, variables).map(\.description).joined(separator: "\n")

        #expect(text.contains(cause), "\(text)")
        #expect(!text.contains("hunter2"))
    }

    @Test func `a secret's file with a line of a .env file gets a warning`() async throws {
        try await Sandbox.with { sandbox in
            try sandbox.write("APPSECRET=\(secret)\n", to: "key")

            let warnings = try read("apps: [{ appid: wx2, secret: { file: key } }]", in: sandbox.path).warnings

            #expect(warnings.contains { $0.description.contains("begins with NAME=") })
        }
    }
}
