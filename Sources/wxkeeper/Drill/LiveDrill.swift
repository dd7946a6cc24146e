import Basics
import CurlClient
import Drills
import Localization
import Synchronization
import Threads

/// Runs a drill on the operator's own cluster, and shows its progress on standard error.
///
/// It passes the lease to each node in turn, and has it fetch from WeChat. Only the step-downs change anything.
final class LiveDrill: Sendable {
    enum Mode: Equatable {
        case stepDown
        case watch(Duration)
    }

    private struct Handover: Decodable {
        let gapMs: Int
    }

    private static let readsPerSecond = 20
    private static let maxConcurrentReads = 100
    private static let readinessPeriod = Duration.milliseconds(200)
    private static let statusPeriod = Duration.seconds(1)
    private static let pollTimeout = Duration.seconds(3)
    private static let progressPeriod = Duration.seconds(5)
    /// Long enough for the nodes to report a link between them that broke just before the drill.
    ///
    /// The step-down could otherwise elect a leader that no report can reach.
    private static let timeBeforeStepDown = Duration.seconds(11)
    /// Long enough for every node to see the new leader, to which it must forward the next step-down.
    private static let timeBetweenTurns = Duration.seconds(1)
    /// With the default timeouts, a new leader that wants to fetch a token has done so by then.
    private static let timeAfterStepDown = Duration.seconds(8)
    /// How long to wait for a leader at the end, in case a takeover is in progress.
    private static let confirmationTimeout = Duration.seconds(10)

    private let mode: Mode
    private let remote: RemoteOptions
    private let target: DrillTarget
    /// Programs with a connection pool and programs that connect for each request, as in PHP, see different failures.
    private let clients = [CurlClient(usesKeepAlive: true), CurlClient.shared]
    private let origin: ContinuousClock.Instant
    private let recording: Mutex<LiveRecording>

    /// Prepares a drill, and throws if it would be unsafe or the key lacks a permission.
    init(_ mode: Mode, at remote: RemoteOptions) async throws {
        let target = try await DrillTarget(remote, willStepDown: mode == .stepDown)
        self.mode = mode
        self.remote = remote
        self.target = target
        origin = .now
        recording = Mutex(LiveRecording(startingWith: target.status))
    }

    func run() async -> LiveResult {
        let polls = Pacer()
        let end = await withDiscardingTaskGroup { group in
            group.addTask {
                await polls.run(every: Self.readinessPeriod, maxConcurrent: 8) { _ in await self.pollReadiness() }
            }
            group.addTask {
                await polls.run(every: Self.statusPeriod, maxConcurrent: 2) { _ in await self.pollStatus() }
            }
            await readDuringFault()

            let end = now
            await wait(for: Self.confirmationTimeout, orUntil: { $0.isConfirmed(since: end) })
            group.cancelAll()
            return end
        }
        return LiveResult(mode == .stepDown ? "step-down" : "watch", of: recording.withLock { $0 }, endingAt: end)
    }

    // MARK: The fault

    private func readDuringFault() async {
        let pacer = Pacer()
        await withDiscardingTaskGroup { group in
            group.addTask {
                let period = Duration.seconds(1) / Self.readsPerSecond
                await pacer.run(every: period, maxConcurrent: Self.maxConcurrentReads) { await self.read($0) }
            }
            let hasFinished = try? await untilInterrupted {
                await self.causeOrAwaitFault()
                return true
            }
            if hasFinished != true, mode == .stepDown {
                record { $0.errors.append(DrillPhrase.interrupted) }
            }
            pacer.stop()
        }
    }

    private func causeOrAwaitFault() async {
        async let _ = showProgress()
        Terminal.error(DrillPhrase.reading(perSecond: Self.readsPerSecond, appCount: target.reads.count).translated)

        switch mode {
        case .stepDown:
            await stepDown()
        case .watch(let length):
            Terminal.error(DrillPhrase.watching(for: length).translated)
            // Stop at the key's rate limit, in case a production program shares the key.
            await wait(for: length, orUntil: \.isRateLimited)
        }
    }

    private func stepDown() async {
        await wait(for: Self.timeBeforeStepDown, orUntil: { $0.failedReads > 0 })
        guard !Task.isCancelled else { return }
        if let obstacle = recording.withLock({ $0.obstacle }) {
            record { $0.errors.append(DrillPhrase.stepDownSkipped(because: obstacle)) }
            return
        }

        for node in target.status.turnOrder {
            await giveTurn(to: node)
            // Do not keep moving the lease of a cluster whose callers already get errors.
            if Task.isCancelled || recording.withLock({ $0.failedReads > 0 }) { break }
        }
        await leaveLeaseWithWorkingNode()
        await wait(for: Self.timeAfterStepDown, orUntil: \.isRateLimited)
    }

    private func giveTurn(to node: String) async {
        do {
            try await handOver(to: node)
            let result: FetchTestResult = try await remote.body(
                of: remote.post("/operate/test-fetches", body: ["node": node])
            )
            record { $0.add(result, at: now) }
        } catch {
            let reason = CommandError(describing: error)?.message ?? "\(error)"
            record { $0.errors.append(DrillPhrase.turnFailed(of: node, reason)) }
        }
        _ = await Task.pause(for: Self.timeBetweenTurns)
    }

    private func leaveLeaseWithWorkingNode() async {
        let results = recording.withLock { $0.fetchTests }
        guard let working = results.last(where: \.hasPassed), working.node != target.status.turnOrder.last else {
            return
        }
        try? await handOver(to: working.node)
    }

    private func handOver(to node: String) async throws {
        record { $0.note(DrillPhrase.handingOver(to: node), at: now) }
        let handover: Handover = try await remote.body(of: remote.post("/operate/step-down", body: ["to": node]))
        record { $0.stepDownGap = max($0.stepDownGap ?? .zero, .milliseconds(handover.gapMs)) }
    }

    // MARK: Measuring

    private var now: Duration { ContinuousClock.now - origin }

    /// Reads one token, using `number` to cycle through both clients for each app.
    private func read(_ number: Int) async {
        let client = clients[number % clients.count]
        let round = number / clients.count
        let read = target.reads[round % target.reads.count]
        let request = remote.repeating(read.request)

        let start = now
        let outcome = await TokenRead.Outcome { try await client.send(request, timeout: TokenRead.timeout) }
        record { $0.add(TokenRead(app: read.app, start: start, end: now, outcome: outcome)) }
    }

    /// Follows the leader through `/readyz`, which is cheap and, unlike `/status`, is spread over all nodes by HAProxy.
    private func pollReadiness() async {
        guard let readiness: Readiness = await poll(target.readinessRequest) else { return }
        record { $0.add(readiness, at: now) }
    }

    private func pollStatus() async {
        guard let status: ClusterStatus = await poll(remote.repeating(target.statusRequest)) else { return }
        record { $0.add(status, at: now) }
    }

    /// Returns nil on any failure, which is expected during a fault and does not count as a failed read.
    private func poll<Body: Decodable>(_ request: CurlRequest) async -> Body? {
        guard let response = try? await CurlClient.shared.send(request, timeout: Self.pollTimeout) else { return nil }
        return try? JSON.decode(Body.self, from: response.body, snakeCase: true)
    }

    /// Returns early if the task is cancelled.
    private func wait(for duration: Duration, orUntil condition: (LiveRecording) -> Bool) async {
        let deadline = now + duration
        while now < deadline, await Task.pause(for: .milliseconds(50)) {
            if recording.withLock({ condition($0) }) { return }
        }
    }

    // MARK: Progress

    /// Changes the recording, and shows any notes that this adds.
    private func record(_ change: (inout LiveRecording) -> Void) {
        let newNotes = recording.withLock { recording in
            let shownCount = recording.notes.count
            change(&recording)
            return recording.notes.dropFirst(shownCount)
        }
        for note in newNotes {
            Terminal.error(note.line(in: .user))
        }
    }

    private func showProgress() async {
        while await Task.pause(for: Self.progressPeriod) {
            let counts = recording.withLock { DrillPhrase.progress(reads: $0.reads.count, failed: $0.failedReads) }
            Terminal.error(DrillNote(time: now, text: counts).line(in: .user))
        }
    }
}
