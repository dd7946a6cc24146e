import ClusterObservation
import Foundation
import Testing

@testable import ClusterDrill

/// Two versions of wxkeeper in one drill: which node runs which, and who is said to have led.
@Suite struct DrillVersionsTests {
    private static let old = DrillProgram(path: "/usr/bin/wxkeeper", version: "0.1.0", commit: "0123abcd4567")
    private static let new = DrillProgram(path: "/new/wxkeeper", version: "0.2.0", commit: "unknown")
    private static let both = DrillPrograms(old, with: new)
    private static let nodes = ["a", "b", "c"]

    @Test func program_IsCalledByVersionAndCommit_AndByItsPathWhereTheyAreNotEnough() {
        #expect(Self.old.name == "0.1.0+0123abcd4567" && Self.new.name == "0.2.0")
        #expect(Self.both.versions == ["0.1.0+0123abcd4567", "0.2.0"])
        #expect(DrillPrograms(Self.old).versions == [])
        let copy = DrillProgram(path: "/copy", version: "0.2.0", commit: "unknown")
        #expect(DrillPrograms(Self.new, with: copy).versions == ["0.2.0", "0.2.0 (/copy)"])
    }

    @Test(arguments: DrillName.allCases) func everyDrill_HasNodesOfBoth_ButTheUpgradeItself(drill: DrillName) {
        let crew = Self.both.crew(of: Self.nodes, in: drill)
        #expect(crew.keys.sorted() == Self.nodes && crew["b"] == crew["c"])
        #expect((crew["a"] == crew["b"]) == (drill == .rollingRestart))
        if drill == .rollingRestart { #expect(crew["a"] == Self.old) }
        #expect(DrillPrograms(Self.old).crew(of: Self.nodes, in: drill).isEmpty)
    }

    @Test func eachVersion_LeadsFirst_InOneOfTwoDrillsThatAreAlike() {
        for (one, other) in [
            (DrillName.killLeader, DrillName.pauseLeader), (.redisDown, .redisEmpty),
            (.cutLeaderFromRedis, .cutLeaderFromWeChat),
        ] {
            let leaders = [one, other].map { Self.both.crew(of: Self.nodes, in: $0)["a"] }
            #expect(leaders == [Self.new, Self.old] || leaders == [Self.old, Self.new], "\(one), \(other)")
        }
    }

    @Test func leaders_AreToldByTheVersionThatTheirNodeRanThen() {
        let starts: [DrillVersions.Start] = [
            .init(node: "a", version: "1", at: .seconds(-1)), .init(node: "b", version: "1", at: .seconds(-1)),
            .init(node: "b", version: "2", at: .seconds(3)), .init(node: "a", version: "2", at: .seconds(6)),
            .init(node: "b", version: "1", at: .seconds(9)),
        ]
        // By node, as a timeline has them: a leads as 1, then b as 2, a as 2 and b as 1.
        let bands: [Timeline.Band] = [
            .init(node: "a", word: .leads, from: .zero, to: .seconds(5)),
            .init(node: "a", word: .silent, from: .seconds(5), to: .seconds(7)),
            .init(node: "a", word: .leads, from: .seconds(8), to: .seconds(10)),
            .init(node: "b", word: .follows, from: .zero, to: .seconds(5)),
            .init(node: "b", word: .leads, from: .seconds(5), to: .seconds(8)),
            .init(node: "b", word: .leads, from: .seconds(10), to: .seconds(12)),
        ]
        let versions = DrillVersions(starts, bands)
        #expect(versions.leaders == ["1", "2", "1"] && versions.others == [])
        #expect(versions.sentence == "led by 1, then by 2, then by 1")
        let half = DrillVersions(starts, Array(bands.prefix(2)))
        #expect(half.sentence == "led by 1; 2 took part")
        #expect(DrillVersions(starts, []).sentence == "led by nobody; 1 and 2 took part")
    }

    @Test func versions_StandInLineDocumentAndPage_IfThereWereTwo() throws {
        let bands = [Timeline.Band(node: "a", word: .leads, from: .zero, to: .seconds(5))]
        var outcome = DrillResult.Outcome(figures: DrillPromiseTests.good)
        outcome.versions = DrillVersions([.init(node: "a", version: "0.2.0", at: .zero)], bands)
        let result = DrillResult(name: .killLeader, promise: Drill(.killLeader).promise, outcome: outcome)
        #expect(result.line.hasSuffix("overlaps 0  led by 0.2.0"))
        let reading = { (versions: [String]) in
            DrillReading(
                surroundings: .privateCluster(at: .now, version: "0.1.0", versions: versions), results: [result])
        }
        let told = try DrillDocument(reading(Self.both.versions)).json()
        let document = try #require(try JSONSerialization.jsonObject(with: Data(told.utf8)) as? [String: Any])
        #expect(document["versions"] as? [String] == Self.both.versions)
        #expect((document["drills"] as? [[String: Any]])?.first?["led_by"] as? [String] == ["0.2.0"])
        let page = DrillReport(pageStyle: "").render(reading(Self.both.versions))
        #expect(page.contains("<dd>0.1.0+0123abcd4567 and 0.2.0</dd>") && page.contains("was led by 0.2.0."))
        #expect(try !DrillDocument(reading([])).json().contains("versions"))
    }
}
