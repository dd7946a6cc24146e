import Basics
import CurlClient
import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled) struct AllowedAddressTests {
    private let timeout = Duration.seconds(60)

    /// Nothing listens on the port, so an attempt to connect would fail with `refused` instead.
    @Test(arguments: ["127.0.0.1", "::1", "::ffff:127.0.0.1"])
    func `a name that resolves to a blocked address is not connected to`(address: String) async throws {
        let cause = try await failure(of: request(to: "shop:1", allowing: "10.0.0.1"), from: client([address]))

        #expect(cause == .blocked(address: address))
    }

    @Test(arguments: ["0x7f.1", "2130706433"])
    func `the check sees the address that libcurl uses, not the one we looked up`(host: String) async throws {
        let cause = try await failure(of: request(to: "\(host):1", allowing: "127.0.0.2"), from: client(["127.0.0.2"]))

        #expect(cause == .blocked(address: "127.0.0.1"))
    }

    @Test func `blocked addresses are skipped in favour of an allowed one`() async throws {
        try await SimulatorServer.run(apps: []) { server in
            let client = client(["127.0.0.2", "::1", "127.0.0.1"])
            let cause = try await failure(of: request(to: "shop:\(server.port)", allowing: "127.0.0.1"), from: client)

            #expect(cause == nil)
        }
    }

    @Test func `an allowed address that is down is not reported as blocked`() async throws {
        let client = client(["127.0.0.2", "127.0.0.1"])
        let cause = try await failure(of: request(to: "shop:1", allowing: "127.0.0.1"), from: client)

        #expect(cause == .refused)
    }

    @Test func `a keep-alive connection to a blocked address is not reused`() async throws {
        try await SimulatorServer.run(apps: []) { server in
            let client = client(["127.0.0.1"])
            _ = try await client.send(request(to: "shop:\(server.port)", allowing: "127.0.0.1"), timeout: timeout)

            let cause = try await failure(of: request(to: "shop:\(server.port)", allowing: "10.0.0.1"), from: client)

            #expect(cause == .blocked(address: "127.0.0.1"))
        }
    }

    /// Returns a client for which every name resolves to these addresses.
    private func client(_ addresses: [String]) -> CurlClient {
        CurlClient(usesKeepAlive: true, hostNames: HostNames { _ in .success(addresses) })
    }

    private func request(to server: String, allowing address: String) throws -> CurlRequest {
        var request = CurlRequest(try HTTPURL("http://\(server)/cgi-bin/token"))
        request.allowsAddress = { $0 == IPAddress(address) }
        return request
    }

    private func failure(of request: CurlRequest, from client: CurlClient) async -> CurlError.Cause? {
        do {
            _ = try await client.send(request, timeout: timeout)
            return nil
        } catch {
            return error.cause
        }
    }
}
