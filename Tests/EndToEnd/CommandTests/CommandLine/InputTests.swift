import TestSupport
import Testing

/// Secrets and variables as Windows programs and `.env` files deliver them to the commands.
@Suite(.throttled) struct InputTests {
    private let initialize = "wxkeeper init --appid \(appid) --secret-file -"

    @Test func `a byte order mark and CRLF on standard input are not part of the secret`() async throws {
        try await Machine.with { machine in
            let input = #"printf '\357\273\277\#(appSecret)\r\n'"#

            try await machine.run("\(input) | \(initialize) --listen \(machine.address) a").checked()

            try await machine.run("wxkeeper check --live --config a/wxkeeper.yaml").checked()
        }
    }

    @Test(arguments: [
        (#"printf '\377\376a\000'"#, "not as GBK or UTF-16"),
        ("head -c 5000 /dev/zero", "the limit is 4 KiB"),
        ("true", "standard input is empty"),
        ("echo export SECRET=\(appSecret)", "begins with NAME="),
    ])
    func `a rejected secret is explained and not shown`(input: String, cause: String) async throws {
        try await Machine.with { machine in
            let errors = try await machine.run("\(input) | wxkeeper app add wx2").errors

            #expect(errors.contains(cause), "\(errors)")
            #expect(!errors.contains(appSecret))
        }
    }

    @Test func `a command ignores the carriage returns of a .env file`() async throws {
        try await Machine.with { machine in
            try machine.configure(clientSection)
            try await machine.serve()
            let url = #"WXKEEPER_URL="$(printf '%s\r' "$WXKEEPER_URL")""#
            let key = #"WXKEEPER_KEY="$(printf '\#(clientKey)\r')""#

            try await machine.run("\(url) \(key) wxkeeper token").checked()
        }
    }

    @Test(arguments: [#"WXKEEPER_KEY='"\#(clientKey)"'"#, #"WXKEEPER_URL="'$WXKEEPER_URL'""#])
    func `a command points out quotes in a variable`(assignment: String) async throws {
        try await Machine.with { machine in
            let errors = try await machine.run("\(assignment) wxkeeper token").errors

            #expect(errors.contains("the quotes are part of the value"), "\(errors)")
        }
    }
}
