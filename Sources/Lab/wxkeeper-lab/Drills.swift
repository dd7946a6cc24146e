import ArgumentParser
import Basics
import ClusterLab
import FoundationEssentials

struct Drills: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drill",
        abstract: "Rehearse failures on private clusters under load.",
        discussion: "Each run takes about 15 seconds. Exits with 1 if a promise is broken. See docs/drill.md."
    )

    @Argument(help: "The drills to run.") var names = ["all"]
    @Flag(help: "List the drills.") var list = false
    @Option(name: .customLong("repeat"), help: "How often to run each drill.") var runs = 1
    @Option(help: "How many runs of a drill to do at once. A busy machine distorts the times.") var jobs = 1
    @Option(help: "Reads per second.") var rate = Drill.Options().readsPerSecond
    @Option(help: "The load balancer.") var balancer = Balancer.haproxy
    @Flag(help: "Use TLS.") var tls = false
    @Option(help: .init("Run the followers on another version of wxkeeper.", valueName: "program")) var with: String?
    @Option(help: .init("Write a report with a timeline for each run.", valueName: "file.html")) var report: String?
    @Flag(help: "Print one JSON object per drill instead of a table.") var json = false
    @Flag(help: "Stretch the timeouts for a busy machine. Not for drills that freeze a node.") var patient = false

    func validate() throws {
        try require("--repeat", runs, in: 1...1000)
        try require("--jobs", jobs, in: 1...32)
        try require("--rate", rate, in: 1...2000)
        let known = Drill.all.map(\.name) + ["all"]
        if let name = names.first(where: { !known.contains($0) }) {
            let hint = Suggestion.closest(to: name, among: known).map { "did you mean \($0)?" } ?? "see --list"
            throw ValidationError("there is no drill \(name); \(hint)")
        }
    }

    func run() async throws {
        let drills = Drill.all.filter { names.contains($0.name) || names.contains("all") }
        if list {
            for drill in drills {
                say(drill.name + String(repeating: " ", count: max(1, 24 - drill.name.count)) + drill.summary)
            }
            return
        }
        try requirePrograms([balancer.rawValue, tls ? "openssl" : nil, with].compactMap(\.self))
        guard try await untilInterrupted({ try await passes(drills) }) == true else { throw ExitCode.failure }
    }

    private var options: Drill.Options {
        var options = Drill.Options()
        (options.hasTLS, options.balancer, options.readsPerSecond, options.followerProgram) = (
            tls, balancer, rate, with
        )
        options.isPatient = patient
        return options
    }

    private func passes(_ drills: [Drill]) async throws -> Bool {
        var results: [(drill: Drill, runs: [Recording])] = []
        try writeReport(results)  // A bad path should fail now, not minutes later.
        if !json { say(Verdict.heading) }
        for drill in drills {
            let recordings = try await (1...runs).concurrentMap(limit: jobs) { _ in try await drill.run(options) }
            try Task.checkCancellation()
            let verdict = Verdict(drill, recordings)
            say(json ? String(utf8: JSON.encode(verdict, snakeCase: true)) : verdict.text)
            results.append((drill, recordings))
            try writeReport(results)
        }
        return results.allSatisfy { Verdict($0.drill, $0.runs).violations.isEmpty }
    }

    private func writeReport(_ results: [(drill: Drill, runs: [Recording])]) throws {
        guard let report else { return }
        do {
            try Report.html(results, options: options).write(toFile: report, atomically: false, encoding: .utf8)
        } catch {
            throw LabError("cannot write \(report); check that its folder exists and is writable")
        }
    }
}

extension Balancer: ExpressibleByArgument {}
