import KeeperTestKit
import LocalCluster
import Testing

@testable import wxkeeper

@Suite struct ServeCommandTests {
    @Test(arguments: [(1, 1), (4, 3), (5, 4), (128, 4)])
    func eventLoops_DoNotGrowWithTheMachine(processors: Int, loops: Int) {
        #expect(ServeCommand.defaultEventLoops(processors: processors) == loops)
    }

    @Test func portThatIsTaken_IsNamed() async throws {
        try await withLoneNode(["serve"]) { first in
            let port = try #require(first.output.firstMatch(of: /serves on port ([0-9]+)/)).output.1
            var variables = Sample.variables
            variables["WXKEEPER_REDIS"] = "redis://127.0.0.1:1"
            variables["WXKEEPER_LISTEN"] = "127.0.0.1:\(port)"
            let second = try await Program.run(["serve"], variables: variables)
            #expect(second.errors.contains("cannot listen at 127.0.0.1:\(port): another program does"))
        }
    }
}
