import Basics
import Glibc
import KeeperMessages
import NIOCore
import TestSupport
import Testing

@testable import KeeperServer

/// No shape of request lets a caller without a key buy much more CPU per byte than a stream of wrong keys does.
@Suite struct CostTests {
    private static func fill(_ unit: String, _ bytes: Int) -> String {
        String(repeating: unit, count: bytes / unit.utf8.count)
    }

    private static let shapes: [String] = {
        let (mark, post) = ("\u{301}\u{316}", "POST /cgi-bin/token")
        let login = "GET /cgi-bin/token?grant_type=client_credential&secret=x&appid="
        let names = ["Connection", "Authorization", "X-Forwarded-For", "Accept-Language", "Origin", "Content-Encoding"]
        var shapes: [String] = []
        for unit in [mark, "127.0.0.1,", ", "] { shapes += names.map { http(post, ["\($0): a\(fill(unit, 8000))"]) } }
        for unit in ["%CC%81%CC%96", "a=+&", "/a", "%"] {
            shapes += [login, "GET /x", "GET /cgi-bin/x?access_token=wxp_"].map { http($0 + fill(unit, 4000)) }
        }
        for unit in [mark, #"\u0301\u0316"#, "a=+&", "&", "\n", "[", #"":1,"\n"#] {
            shapes += [#"{""#, #"{"appid":""#, "--\nContent-Disposition:"].map {
                http(post, body: $0 + fill(unit, 4000) + #"":1}"#)
            }
        }
        shapes.append(http(post, ["Transfer-Encoding: chunked"]) + fill("1\r\na\r\n", 4000) + "0\r\n\r\n")
        shapes.append(http("POST /internal/refresh", body: fill(mark, 1000)))
        return shapes
    }()

    /// Runs in a process of its own, so that other tests add nothing to the CPU time.
    @Test func hostileShapesCostAboutAsMuchPerByteAsPlainOnes() async {
        await #expect(processExitsWith: .success) {
            try await TestServer.with { s in
                func cost(of request: String) async throws -> Double {
                    let (wire, start) = (try await s.connect(), clock())
                    wire.write(request)
                    try await wire.channel.close(mode: .output)
                    try await wire.channel.closeFuture.get()
                    return Double(clock() - start) / Double(request.utf8.count)
                }
                _ = try await s.get("/token")
                let keyCheck = try await cost(
                    of: String(repeating: http("GET /token", key: CostTests.fill("k", 64)), count: 50)
                )
                for shape in CostTests.shapes {
                    // A debug build is slow enough to hide quadratic work, so marks are also compared with letters.
                    let plain = String(decoding: shape.utf8.map { $0 < 0x80 ? $0 : UInt8(ascii: "a") }, as: UTF8.self)
                    let limit = 9 * (shape.isASCII ? keyCheck : min(keyCheck, try await cost(of: plain)))
                    var least = Double.infinity
                    for _ in 0..<10 where least > limit { least = min(least, try await cost(of: shape)) }
                    #expect(
                        least <= limit,
                        "\(String(decoding: shape.utf8.prefix(120), as: UTF8.self).debugDescription)"
                    )
                }
            }
        }
    }
}
