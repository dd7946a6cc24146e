import ClusterObservation
import Foundation
import LocalCluster
import Subprocess
import Testing

extension ClusterTests {
    /// `wxkeeper drill`, as a user runs it.
    ///
    /// Here a drill may break the times it promises, and nothing else: a debug build on a busy machine needs longer.
    @Suite(.serialized) struct DrillTests {
        private struct Document: Decodable {
            struct Drill: Decodable {
                struct Timeline: Decodable {
                    struct Band: Decodable {
                        var node, state: String
                    }
                    struct Mark: Decodable {
                        var kind: String
                    }
                    var leaders: [Band]
                    var marks: [Mark]
                }
                var name, result: String
                var takeover_ms, reads, failed_reads, dead_tokens, failed_refreshes, wechat_calls, overlaps: Int
                var broken: [String]
                var timeline: Timeline
            }
            var ok: Bool
            var drills: [Drill]
        }

        /// A drill starts a cluster of its own, so it takes a turn as `withCluster` does.
        private func inTurn(_ body: (Folder) async throws -> Void) async throws {
            try await turns.take { try await Folder.with(body) }
        }

        private func isAboutTime(_ breach: some StringProtocol) -> Bool {
            String(breach).contains(/^ *(takeover|refresh gap) \d+ ms,/)
        }

        /// The lease was given up and did not run out; and below the drill's line stands nothing but times.
        private func expectGood(
            _ name: String, in output: String, _ location: SourceLocation = #_sourceLocation
        ) {
            let lines = output.split(separator: "\n").drop { !$0.hasPrefix("\(name) ") }
            let takeover = lines.first?.firstMatch(of: /takeover (\d+) ms/).flatMap { Int($0.1) }
            #expect(takeover.map { $0 < 2000 } == true, "\(output)", sourceLocation: location)
            #expect(lines.dropFirst().allSatisfy(isAboutTime), "\(output)", sourceLocation: location)
        }

        @Test func stepDown_IsRehearsed_AndTellsProgramsHowItWent() async throws {
            try await inTurn { folder in
                let page = folder.path + "/report.html"
                let end = try await Finished(
                    running: BuiltProgram.path, ["drill", "step-down", "--json", "--report", page])
                let document = try JSONDecoder().decode(Document.self, from: Data(end.output.utf8))
                let drill = try #require(document.drills.first)
                print("drill=step-down takeover_ms=\(drill.takeover_ms) reads=\(drill.reads)")
                #expect(end.ending == .exited(document.ok ? 0 : 1) && document.drills.count == 1)
                #expect(drill.name == "step-down" && drill.result == (document.ok ? "ok" : "broken"))
                #expect(drill.broken.allSatisfy(isAboutTime), "\(drill.broken)")
                #expect(drill.takeover_ms < 2000, "the lease was given up, and did not run out")
                #expect(drill.reads > 0)
                #expect(drill.failed_reads == 0 && drill.dead_tokens == 0 && drill.failed_refreshes == 0)
                #expect(drill.wechat_calls == 0 && drill.overlaps == 0)
                let leaders: [String] = drill.timeline.leaders.filter { $0.state == "leads" }.map(\.node)
                let marks: [String] = drill.timeline.marks.map(\.kind)
                #expect(Set(leaders).count == 2)
                #expect(marks == ["fault", "healed"])
                let html = try String(contentsOfFile: page, encoding: .utf8)
                #expect(html.contains(document.ok ? "The drill kept its promise" : "A promise broke: step-down"))
                for text in [end.output, end.errors] {
                    #expect(wordsLikeTokens(in: text) == [])
                }
                #expect(end.errors.contains("step-down               \(document.ok ? "ok" : "BROKEN")"))
            }
        }

        @Test(.enabled(if: isLong)) func everyDrill_KeepsItsPromises() async throws {
            let end = try await turns.take { try await Finished(running: BuiltProgram.path, ["drill", "all"]) }
            #expect(end.ending == .exited(0), "\(end.output)")
        }

        /// As a cluster is while it is upgraded; here the other version is this one by another name.
        @Test func secondProgram_RunsANode_AndBothLead() async throws {
            try await inTurn { folder in
                let other = folder.path + "/wxkeeper-next"
                try FileManager.default.createSymbolicLink(
                    atPath: other, withDestinationPath: try BuiltProgram.path)
                try await withChildren { children in
                    let drill = try await children.start(
                        BuiltProgram.path, ["drill", "kill-leader", "--with", other], name: "drill")
                    try await eventually("all is well before the fault: \(drill.output)", within: .seconds(60)) {
                        drill.output.contains("steady") || drill.ending != nil
                    }
                    var programs: [String] = []
                    try await eventually("three nodes run: \(programs)") {
                        let started = ProcessTable.children(of: drill.processID).map(ProcessTable.arguments)
                        programs = started.map { $0.split(separator: " ") }.filter { $0.dropFirst().first == "serve" }
                            .map { String($0[0]) }
                        return programs.count == 3 || drill.ending != nil
                    }
                    #expect(programs.count { $0 == other } == 1 && programs.count { $0.hasSuffix("/wxkeeper") } == 2)
                    _ = try await drill.ended(within: .seconds(60))
                    expectGood("kill-leader", in: drill.output)
                    #expect(drill.output.contains(/led by \S+ \(\S+wxkeeper-next\), then by \S/))
                }
            }
        }

        @Test func onesOwnCluster_HandsOver_ThroughItsLoadBalancer() async throws {
            try await withCluster(.quickToStart) { cluster in
                let leader = try await cluster.awaitLeader()
                let drill = try await cluster.children.start(
                    BuiltProgram.path,
                    [
                        "drill", "step-down", "--config", "\(cluster.folder.path)/a.yaml", "--url",
                        "http://127.0.0.1:\(cluster.front)",
                    ],
                    name: "drill", environment: ["WXKEEPER_KEY": cluster.secrets.operate])
                _ = try await drill.ended(within: .seconds(30))
                expectGood("step-down", in: drill.output)
                #expect(drill.output.contains("overlaps -"))
                #expect(await !leader.leads())
            }
        }

        @Test func onesOwnClusterWithoutALeader_IsLeftAlone_AndTheDrillEndsWith1() async throws {
            try await withCluster(.quickToStart) { cluster in
                try await cluster.redis.kill()
                try await eventually("nobody knows of a leader") { try await cluster.nodes[0].health().leader == nil }
                let drill = try await cluster.children.start(
                    BuiltProgram.path, ["drill", "step-down", "--config", "\(cluster.folder.path)/a.yaml"],
                    name: "drill", environment: ["WXKEEPER_KEY": cluster.secrets.operate])
                #expect(try await drill.ended(within: .seconds(60)) == .exited(1), "\(drill.output)")
                #expect(drill.output.contains("step-down               BROKEN"))
                #expect(drill.output.contains("nobody leads"))
            }
        }

        @Test func killedDrill_LeavesNoProcessBehind() async throws {
            let folders = try await turns.take {
                try await withChildren { children in
                    let drill = try await children.start(BuiltProgram.path, ["drill", "pause-leader"], name: "drill")
                    try await eventually("its leader is frozen", within: .seconds(60)) {
                        drill.output.contains("SIGSTOP")
                    }
                    let nodes = ProcessTable.likeChildren(of: drill.processID)
                    #expect(nodes.count == 3)
                    let folders = nodes.map { ProcessTable.arguments(of: $0) }
                    try drill.send(.kill)
                    try await eventually("everything it has started ends", within: .seconds(20)) {
                        nodes.allSatisfy { ProcessTable.arguments(of: $0).isEmpty }
                    }
                    return folders
                }
            }
            // Its folder is all that a killed drill cannot remove.
            for path in folders.compactMap({ $0.split(separator: " ").first { $0.hasSuffix(".yaml") } }) {
                try? FileManager.default.removeItem(at: URL(filePath: String(path)).deletingLastPathComponent())
            }
        }
    }
}
