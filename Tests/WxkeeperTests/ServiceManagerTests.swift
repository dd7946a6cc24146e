import ClusterObservation
import Foundation
import KeeperTestKit
import LocalCluster
import Subprocess
import Testing

@testable import wxkeeper

/// What systemd hears of a service.
@Suite struct ServiceManagerTests {
    /// Listens as systemd does, and says each message on a line.
    private static let manager = """
        import socket, sys
        listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        listener.bind(sys.argv[1])
        print("listens", flush=True)
        while True:
            print(listener.recv(4096).decode().replace("\\n", " "), flush=True)
        """

    @Test func node_TellsHowItIs_FromItsStartToItsEnd() async throws {
        var variables = Sample.variables
        variables["WXKEEPER_REDIS"] = "redis://127.0.0.1:1"
        variables["WXKEEPER_LISTEN"] = "127.0.0.1:\(try await FreePorts.take())"
        variables["WATCHDOG_USEC"] = "300000"
        try await Folder.with { [variables] folder in
            let socket = "\(folder.path)/notify"
            try await withChildren { children in
                let manager = try await children.start(
                    "python3", ["-c", Self.manager, socket], name: "service manager")
                func hears(_ news: String) async throws {
                    try await eventually("\(news) is told: \(manager.output)", within: .seconds(20)) {
                        manager.output.contains(news)
                    }
                }
                try await hears("listens")
                let node = try await children.start(
                    try BuiltProgram.path, ["serve"], name: "node",
                    environment: variables.merging(["NOTIFY_SOCKET": socket]) { $1 })
                try await hears("READY=1")
                try await hears("WATCHDOG=1")
                try node.send(Signal(rawValue: SIGHUP))
                try await hears("RELOADING=1 MONOTONIC_USEC=")
                try node.send(.terminate)
                try await hears("STOPPING=1 EXTEND_TIMEOUT_USEC=74000000")
            }
        }
    }
}
