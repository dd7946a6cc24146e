import KeeperConfiguration
import Localization
import Testing

/// Checks that no input can crash or hang the reader, or leak unsafe text into an error message.
@Suite struct HostileInputTests {
    private static let nested = String(repeating: "{a: ", count: 60) + "b" + String(repeating: "}", count: 60)
    private static let nestedKeys = String(repeating: "? ", count: 60) + "a\n"

    /// Add any input that has crashed or stalled the reader.
    private static let inputs: [String] = [
        // Not a configuration at all.
        "\0",
        "[]",
        "text",
        "cluster:\n\tredis: x\n  name: \"",
        "cluster:\n00\tredis: x\ncluster:\n00\tredis: x",

        // Excessive expansion or nesting.
        "a: &a [x, x]\nb: &b [*a, *a]\nc: &c [*b, *b]\ncluster: *c",
        "apps: " + String(repeating: "[", count: 100_000),
        String(repeating: "- ", count: 100_000),
        "node: { id: '\(String(repeating: "${S}", count: 100_000))' }",

        // Non-scalar keys.
        "? [a, b]\n: 1",
        nestedKeys + nestedKeys,
        "{ ? \(nested) , ? \(nested) }",
        "\(nested): 1\n\(nested): 1",

        // Control characters, extreme numbers and unusual addresses.
        #"cluster: { name: "a\u001b[2Jb\n", redis: "redis://h\r\nX: y", "\e\n": 1 }"#,
        "cluster: { lease: { ttl: 99999999999999999999s } }",
        "wechat: { overlap: -1s, watch: 1e400s, timeout: 0.0000000001ms }",
        "node: { listen: '[::1]:99999', drain: 9223372036854775807h }",
        cluster("rediss://:p@[2001:db8::1%25eth0]:6380/15?x=y#z"),
    ]

    /// Takes an index rather than the input, because test arguments are printed in full.
    @Test(arguments: inputs.indices)
    func `hostile input gets short printable errors`(index: Int) {
        let found = errors(Self.inputs[index])

        #expect(!found.isEmpty)
        for problem in found {
            let bytes = problem.description.utf8
            #expect(problem.line != nil, "\(problem)")
            #expect(bytes.count < 400, "\(problem)")
            #expect(bytes.allSatisfy { $0 >= 0x20 }, "\(problem)")
        }
    }

    @Test(arguments: ["k7/Qz+pL9dX/x2Vb8sR/NmT4rWc1Yh==", "JBSWY3DPEHPK3PXPJBSWY3DP"])
    func `a misplaced secret is never shown`(secret: String) throws {
        let values = [
            "'\(secret)'",
            "['\(secret)']",
            "{ '\(secret)': 1 }",
            "{ file: '\(secret)' }",
            "{ env: '\(secret)' }",
            "'${\(secret)}'",
            "'${GIVEN}'",
            "'\(secret)",
            "*\(secret)",
        ]

        for key in try documentedKeys() where !key.hasPrefix("WXKEEPER_") {
            for value in values {
                let found = errors(yaml(setting: key, to: value), ["GIVEN": secret])
                let texts = found.flatMap { [$0.text(in: .english), $0.text(in: .chinese)] }
                #expect(!texts.joined().contains(secret.prefix(8)), "\(key): \(value)")
            }
        }
    }
}
