import ClusterObservation
import Foundation
import KeeperCore
import KeeperHTTP
import KeeperTestKit
import LocalCluster
import Testing

@testable import wxkeeper

/// The file of the audit, and what becomes of lines that it does not take.
@Suite struct AuditFileTests {
    private func names(in folder: Folder) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted()
    }

    private func text(_ path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }

    @Test func fullFile_IsRenamed_AndTheOldestGoes() async throws {
        try await Folder.with { folder in
            let path = folder.path + "/a"
            // More were kept once.
            for number in 2...5 { try folder.write("old", to: "a.\(number)") }
            let file = AuditFile(path: path, size: 8, keep: 2)
            for number in 1...7 { try file.append("n:\(number)\n") }
            #expect(try names(in: folder) == ["a", "a.1", "a.2"])
            #expect(try text(path) == "n:7\n")
            #expect(try text(path + ".1") == "n:5\nn:6\n" && text(path + ".2") == "n:3\nn:4\n")
            let mode = try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int
            #expect(mode == 0o600)
        }
    }

    @Test func fileThatIsGone_BeginsAnew() async throws {
        try await Folder.with { folder in
            let path = folder.path + "/a"
            let file = AuditFile(path: path, size: 100, keep: 1)
            try file.append("1\n")
            try FileManager.default.moveItem(atPath: path, toPath: path + ".old")
            try file.append("2\n")
            #expect(try text(path) == "2\n" && text(path + ".old") == "1\n")
        }
    }

    @Test func link_IsNotFollowed() async throws {
        try await Folder.with { folder in
            let other = try folder.write("other", to: "other")
            let path = folder.path + "/a"
            try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: other)
            let file = AuditFile(path: path, size: 100, keep: 1)
            #expect(throws: AuditFailure.self) { try file.append("1\n") }
            #expect(try text(other) == "other")
            #expect(throws: AuditFailure.self) {
                try AuditFile(path: folder.path, size: 100, keep: 1).append("1\n")
            }
        }
    }

    @Test func line_IsOneObject_WhateverIsInIt() throws {
        var record = AuditRecord("/token/refresh", .failed)
        record.client = "shop"
        record.why = "a \"word\"\n\u{1B}[2K\u{2028}{}"
        let text = AuditLine(time: Date(timeIntervalSince1970: 1.5), node: "a", record: record).text
        #expect(text.hasSuffix("}\n") && text.count { $0.isNewline } == 1 && !text.contains("\u{1B}"))
        let fields = try JSONDecoder().decode([String: String].self, from: Data(text.utf8))
        #expect(
            fields == [
                "time": "1970-01-01T00:00:01.500Z", "node": "a", "what": "/token/refresh", "outcome": "failed",
                "client": "shop", "why": record.why,
            ])
    }

    @Test func trail_SaysWhatWasLost_AsSoonAsItCan() async throws {
        try await Folder.with { folder in
            let log = LogBook()
            let path = folder.path + "/later/a"
            let trail = AuditTrail(
                AuditFile(path: path, size: 10_000, keep: 1), reads: .none, node: NodeName("a"), logger: log.logger)
            await #expect(throws: AuditFailure.self) { try await trail.write(AuditRecord("1", .begun)) }
            trail.note(AuditRecord("2", .done))
            try await eventually("both are lost") { trail.lostCount == 2 }
            try FileManager.default.createDirectory(atPath: folder.path + "/later", withIntermediateDirectories: false)
            try await trail.write(AuditRecord("3", .begun))
            trail.finish()
            let lines = try text(path).split(separator: "\n")
            #expect(lines.count == 2 && lines[0].contains(#""what":"3""#))
            #expect(lines[1].contains(#""count":2"#) && lines[1].contains(#""what":"lost""#))
            #expect(log.lines.map { $0.prefix { $0 != " " } } == ["error", "warning"], "\(log.lines)")
        }
    }
}
