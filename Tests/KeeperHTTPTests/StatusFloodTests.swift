import Dispatch
import Testing

@testable import KeeperHTTP

/// Asking for the status costs a bounded amount of work.
@Suite(.timeLimit(.minutes(2))) struct StatusFloodTests {
    private static func request(_ path: String = "/status", as client: String = "watcher") -> String {
        "GET \(path) HTTP/1.1\r\nHost: n\r\nAuthorization: Bearer \(client)-key\r\n\r\n"
    }

    private static func status(of request: String, at port: Int) async throws -> Int? {
        try await Wire.open(to: port) { wire in
            try await wire.say(request)
            return try await wire.answer()?.status
        }
    }

    @Test func requestsBeyondTheQueue_Get429_AndOtherCallersAreServed() async throws {
        let (provider, gate) = (FakeProvider.withToken(), DispatchGroup())
        gate.enter()
        provider.change { $0.statusGate = gate }
        try await World.withServer(provider) { port in
            try await withThrowingTaskGroup(of: Int?.self) { group in
                for _ in 0...RenderQueue.mostWaiting {
                    group.addTask { try await Self.status(of: Self.request(), at: port) }
                }
                do {
                    defer { gate.leave() }
                    #expect(try await group.next() == 429)
                    group.addTask { try await Self.status(of: Self.request("/metrics", as: "admin"), at: port) }
                    #expect(try await Self.status(of: Self.request("/health"), at: port) == 200)
                }
                for try await status in group { #expect(status == 200) }
            }
            #expect(try await Self.status(of: Self.request(), at: port) == 200)
        }
    }

    @Test func pipelinedRequests_AreDropped_WhenTheCallerHasGone() async throws {
        let (provider, gate) = (FakeProvider(), DispatchGroup())
        gate.enter()
        provider.change { $0.statusGate = gate }
        try await World.withServer(provider) { port in
            defer { gate.leave() }
            try await Wire.open(to: port) { wire in
                try await wire.say(Self.request("/livez") + String(repeating: Self.request(), count: 300))
                _ = try await wire.answer()
            }
        }
        #expect(provider.statusCount < 30)
    }
}
