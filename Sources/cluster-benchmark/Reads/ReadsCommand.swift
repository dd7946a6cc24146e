internal import ArgumentParser
internal import LocalCluster

/// Measures what one read of a token costs, beside a web server that hands out the same bytes.
struct ReadsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reads",
        abstract: "What a read of a token costs, beside servers that hand out the same bytes and look at nothing.",
        discussion: """
            Needs wrk and nginx, which deploy/benchmark.sh installs. All servers run \
            on this machine and are asked in turn, round after round; the median of each counts. The processor's time \
            is the server's own.
            """)

    @OptionGroup var rounds: ReadRounds

    @Option(
        help: ArgumentHelp("By how many connections; 64,1000 if not told.", valueName: "n,n"), transform: Self.numbers)
    var connections = [64, 1000]

    @Option(
        help: ArgumentHelp("How many apps are read in turn; 1,1000,10000 if not told.", valueName: "n,n"),
        transform: Self.numbers)
    var apps = [1, 1000, 10_000]

    @Flag(help: "By TLS. Then nginx alone is beside the node.")
    var tls = false

    /// So many different requests a node remembers: those with one key would make it forget those with the other.
    private static let mostRemembered = 16_384

    private static func numbers(_ text: String) throws -> [Int] {
        let numbers = text.split(separator: ",", omittingEmptySubsequences: false).map { Int($0) ?? 0 }
        guard numbers.allSatisfy({ (1...10_000).contains($0) }) else {
            throw ValidationError("\(text) is no list of numbers from 1 to 10000")
        }
        return numbers
    }

    func run() async throws {
        for count in apps {
            try await ReadScene.with(apps: count) {
                $0.hasTLS = tls
            } _: { scene in
                let nodes = count * 2 <= Self.mostRemembered ? [scene.node, scene.nodeByBasic] : [scene.node]
                let others = tls ? [] : [try await scene.plain()]
                let servers = [try await scene.nginx()] + nodes + others
                for connections in connections {
                    print("\(count) apps, \(connections) connections, \(rounds)\n")
                    let medians = try await rounds.medians(of: servers, asked: scene.questions, by: connections)
                    print("\(table(servers, medians))\n")
                }
            }
        }
    }

    /// The first server is nginx, which the others are put beside.
    private func table(_ servers: [ReadServer], _ medians: [ReadFigures]) -> String {
        let rows = zip(servers, medians).map { "| \($0.name) \($1.row(beside: medians[0].processorTime))" }
        return """
            | server | CPU a read | × nginx | reads a second | p50 | p99 | p99.9 | resident |
            |---|---|---|---|---|---|---|---|
            \(rows.joined(separator: "\n"))
            """
    }
}
