import ClusterObservation
import Foundation
import KeeperTestKit
import LocalCluster
import Subprocess
import Testing

@testable import wxkeeper

/// A node's memory is its own, also when it crashes.
@Suite struct SeclusionTests {
    /// What starts a program so that it may do no more than any user: root may look into every process.
    private static let asAnybody = geteuid() == 0 ? ["setpriv", "--bounding-set=-all"] : ["env"]

    @Test(arguments: [["serve"], ["serve", "--inspectable"]])
    func memory_IsClosedToOthers_UnlessToldOtherwise(_ command: [String]) async throws {
        let isOpen = command.contains("--inspectable")
        try await withLoneNode(command, startedBy: Self.asAnybody) { node in
            let process = node.processID
            let status = try String(contentsOfFile: "/proc/\(process)/status", encoding: .utf8)
            #expect(status.contains("NoNewPrivs:\t1"))
            let limits = try String(contentsOfFile: "/proc/\(process)/limits", encoding: .utf8)
            #expect(isOpen || limits.contains(/Max core file size +0 +0/))
            let words = Self.asAnybody + ["cat", "/proc/\(process)/environ"]
            let look = try await Finished(running: words[0], Array(words.dropFirst()))
            #expect(look.output.contains(Sample.variables["WXKEEPER_CLUSTER_SECRET"] ?? "") == isOpen)
        }
    }

    /// Swift's backtrace would show registers and memory in the log, and take seconds in which a dead node keeps its
    /// lease.
    @Test func crash_EndsTheNode_WithoutAWord() async throws {
        try await withLoneNode(["serve"], startedBy: Self.asAnybody) { node in
            let before = node.output
            try node.send(Signal(rawValue: SIGSEGV))
            #expect(try await node.ended() == .signaled(SIGSEGV))
            #expect(node.output == before)
        }
    }
}
