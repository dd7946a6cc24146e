import Basics
import Glibc
import NIOCore
import TestSupport
import Testing

@testable import ServerFixtures

/// Checks that hostile requests don't use much more CPU per byte than ordinary requests with an invalid key.
@Suite(.exclusive, .enabled(if: isCostRun)) struct CostTests {
    private static let maxCostRatio = 9.0
    /// Swift must reorder these two combining marks whenever it compares them.
    private static let marks = "\u{301}\u{316}"
    private static let login = "POST /cgi-bin/token"

    /// Runs in a separate process, so that other tests do not add to the CPU time.
    @Test func `hostile requests cost about as much per byte as plain ones`() async {
        await #expect(processExitsWith: .success) {
            try await TestServer.with { node in
                try await CostTests.checkCosts(at: node)
            }
        }
    }

    private static func checkCosts(at node: TestServer) async throws {
        // Warm up, since the first request triggers lazy initialization.
        _ = try await node.get("/token")
        let wrongKeys = String(repeating: http("GET /token", key: fill(64, with: "k")), count: 50)
        let wrongKeyCost = try await cost(of: wrongKeys, at: node)

        for request in hostileHeaders + hostileTargets + hostileBodies {
            var baseline = wrongKeyCost
            // Debug overhead can hide quadratic work, so also compare against an ASCII version of the request.
            if !request.isASCII {
                let letters = request.utf8.map { $0 < 0x80 ? $0 : UInt8(ascii: "a") }
                baseline = min(baseline, try await cost(of: String(utf8: letters), at: node))
            }
            let limit = maxCostRatio * baseline

            // Noise can only add time, so one run under the limit is enough.
            var lowestCost = Double.infinity
            for _ in 0..<10 where lowestCost > limit {
                lowestCost = min(lowestCost, try await cost(of: request, at: node))
            }
            #expect(lowestCost <= limit, "\(String(utf8: request.utf8.prefix(120)).debugDescription)")
        }
    }

    /// Returns the CPU time per request byte, in microseconds.
    private static func cost(of request: String, at node: TestServer) async throws -> Double {
        let connection = try await node.connect()
        let start = clock()
        connection.write(request)
        try await connection.channel.close(mode: .output)
        try await connection.channel.closeFuture.get()
        extendLifetime(connection)
        return Double(clock() - start) / Double(request.utf8.count)
    }

    private static var hostileHeaders: [String] {
        let names = ["Connection", "Authorization", "X-Forwarded-For", "Accept-Language", "Origin", "Content-Encoding"]
        return [marks, "127.0.0.1,", ", "].flatMap { unit in
            names.map { name in http(login, ["\(name): a\(fill(8000, with: unit))"]) }
        }
    }

    private static var hostileTargets: [String] {
        let starts = [
            "GET /cgi-bin/token?grant_type=client_credential&secret=x&appid=",
            "GET /x",
            "GET /cgi-bin/x?access_token=wxp_",
        ]
        return ["%CC%81%CC%96", "a=+&", "/a", "%"].flatMap { unit in
            starts.map { start in http(start + fill(4000, with: unit)) }
        }
    }

    private static var hostileBodies: [String] {
        let starts = [#"{""#, #"{"appid":""#, "--\nContent-Disposition:"]
        let units = [marks, #"\u0301\u0316"#, "a=+&", "&", "\n", "[", #"":1,"\n"#]
        var requests = units.flatMap { unit in
            starts.map { start in http(login, body: start + fill(4000, with: unit) + #"":1}"#) }
        }
        requests.append(http("POST /internal/refresh", body: fill(1000, with: marks)))

        let chunkedLogin = http(login, [Requests.chunked])
        requests.append(chunkedLogin + fill(4000, with: chunk("a")) + chunk(""))
        requests.append(chunkedLogin + chunk(fill(4000, with: "\r\n")) + chunk(""))
        return requests
    }

    private static func fill(_ byteCount: Int, with unit: String) -> String {
        String(repeating: unit, count: byteCount / unit.utf8.count)
    }
}
