import ArgumentParser
import Basics
import ClusterLab
import Drills
import FoundationEssentials
import Localization

struct DrillCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drill",
        abstract: "Run failure drills on temporary clusters under load.",
        discussion: """
            Each run takes 15 to 90 seconds, except for the 'storm' drill. Exits with status 1 if a guarantee is \
            violated. See docs/internals/laboratory.md.
            """
    )

    @Argument(help: "The drills to run, or 'all' for those that suit the load balancer.")
    var names = ["all"]

    @Flag(help: "List the drills.")
    var list = false

    @Option(name: .customLong("repeat"), help: "The number of times to run each drill.")
    var runs = 1

    @Option(help: "The number of parallel runs per drill. Timings are less accurate on a busy machine.")
    var jobs = 1

    @Option(help: "Reads per second. (default: 200, or 10 for the 'storm' drill)")
    var rate: Int?

    @Option(help: "The load balancer. 'tcp' only checks /readyz, and retries nothing.")
    var balancer = Balancer.haproxy

    @Flag(help: "Use TLS.")
    var tls = false

    @Option(
        name: .customLong("with"),
        help: ArgumentHelp("Run the followers on another version of wxkeeper.", valueName: "program")
    )
    var followerProgram: String?

    @Option(help: ArgumentHelp("Write a report with a timeline for each run.", valueName: "file.html"))
    var report: String?

    @Flag(help: "Print one JSON object per drill instead of a table.")
    var json = false

    @Flag(help: "Use longer timeouts on a busy machine. Not suitable for drills that freeze a node.")
    var longTimeouts = false

    @Flag(help: "Measure takeovers, but do not fail if one is slow.")
    var noTakeoverLimit = false

    @OptionGroup(title: "Storm options")
    var storm: StormOptions

    func validate() throws {
        try require("--repeat", runs, in: 1...1000)
        try require("--jobs", jobs, in: 1...32)
        try require("--rate", options.readsPerSecond, in: 1...2000)

        let knownNames = Drill.all.map(\.name) + [StormDrill.name, "all"]
        for name in names where !knownNames.contains(name) {
            let suggestion = Suggestion.closest(to: name, among: knownNames)
            let hint = suggestion.map { "did you mean '\($0)'?" } ?? "see --list"
            throw ValidationError("unknown drill '\(name)'; \(hint)")
        }

        if isStorm, names.count > 1 || report != nil || followerProgram != nil {
            throw ValidationError("the 'storm' drill cannot be combined with other drills, --report or --with")
        }
        if isStorm, !Balancer.withRetries.contains(balancer) {
            throw ValidationError("the 'storm' drill kills nodes, so it needs a balancer that retries reads")
        }
        if !isStorm, storm.isAnySet {
            throw ValidationError(
                "--seed, --duration, --sentinel, --redis-cluster and --logs apply only to the 'storm' drill"
            )
        }
    }

    func run() async throws {
        if list {
            printList()
            return
        }
        try requirePrograms(requiredPrograms)

        let hasPassed = try await untilInterrupted {
            if isStorm { return try await runStorms().allSatisfy(\.hasPassed) }
            return try await runDrills().allSatisfy(\.hasPassed)
        }
        guard hasPassed == true else { throw ExitCode.failure }
    }

    private var isStorm: Bool { names.contains(StormDrill.name) }

    private var selectedDrills: [Drill] {
        let drills = Drill.all.filter { drill in
            let isImplied = names.contains("all") && drill.balancers.contains(balancer)
            return isImplied || names.contains(drill.name)
        }
        return noTakeoverLimit ? drills.map(\.withoutTakeoverLimit) : drills
    }

    private var requiredPrograms: [String] {
        var programs = [balancer.program]
        if tls {
            programs.append("openssl")
        }
        if let followerProgram {
            programs.append(followerProgram)
        }
        return programs
    }

    private var options: Drill.Options {
        var options = Drill.Options()
        options.hasTLS = tls
        options.balancer = balancer
        if let rate {
            options.readsPerSecond = rate
        } else if isStorm {
            options.readsPerSecond = StormDrill.defaultReadsPerSecond
        }
        options.followerProgram = followerProgram
        options.hasLongTimeouts = longTimeouts
        options.samplesRoles = report != nil
        return options
    }

    private func printList() {
        for drill in selectedDrills {
            printListRow(name: drill.name, summary: drill.summary.text(in: .english))
        }
        if isStorm || names.contains("all") {
            printListRow(name: StormDrill.name, summary: StormDrill.summary)
        }
    }

    private func printListRow(name: String, summary: String) {
        let padding = String(repeating: " ", count: max(1, 24 - name.count))
        printAndFlush(name + padding + summary)
    }

    private func runStorms() async throws -> [StormResult] {
        try storm.createLogFolder()
        let firstSeed = storm.seed ?? .random(in: 1...999_999)
        let seeds = (0..<runs).map { firstSeed &+ UInt64($0) }

        return try await seeds.concurrentMap(limit: jobs) { seed in
            if !json {
                printAndFlush("running storm with seed \(seed)")
            }
            let result = await storm.drill(seed: seed, options: options).run()
            try Task.checkCancellation()

            printAndFlush(json ? result.json : result.text)
            try storm.saveLogs(of: result, seed: seed)
            return result
        }
    }

    private func runDrills() async throws -> [DrillResult] {
        // A bad path should fail now, not minutes later.
        try writeReport([])
        if !json {
            printAndFlush(DrillResult.tableHeading)
        }

        var results: [DrillResult] = []
        for drill in selectedDrills {
            let recordings = try await (1...runs).concurrentMap(limit: jobs) { _ in try await drill.run(options) }
            // An interrupted run also returns, but its figures are meaningless.
            try Task.checkCancellation()

            let result = DrillResult(drill, runs: recordings)
            printAndFlush(json ? result.json : result.tableRow)
            results.append(result)
            try writeReport(results)
        }
        return results
    }

    private func writeReport(_ results: [DrillResult]) throws {
        guard let report else { return }
        let html = DrillReport(results, options: options).html
        do {
            try html.write(toFile: report, atomically: false, encoding: .utf8)
        } catch {
            throw LabError("cannot write \(report); check that its directory exists and is writable")
        }
    }
}

extension Balancer: ExpressibleByArgument {}
