import Basics
import KeeperConfiguration
import KeeperCore
import Localization
import TestSupport
import Testing

@testable import Callbacks

@Suite(.throttled) struct PushSenderTests {
    @Test func `each delivery uses a new connection and asks the subscriber to close it`() async throws {
        try await Sandbox.with { sandbox in
            let port = try sandbox.port()
            try await sandbox.start(TestProgram.path("keep_alive_subscriber.py"), ["\(port)"]).waitFor("listening")
            let directory = try Directory(subscribers: "{ id: shop, url: 'http://127.0.0.1:\(port)' }")
            let app = try #require(directory.app(id: "wx1"))
            let subscriber = try #require(app.callback?.subscribers.first)
            let sender = PushSender(maxDeliveries: 4, logger: ThrottledLogger(LogRecorder().logger))

            for eventID in ["first", "second"] {
                let response = try await sender.send(Array("<xml/>".utf8), eventID: eventID, to: subscriber, of: app)
                #expect(String(utf8: response) == "request 1, Connection: close")
            }
        }
    }
}
