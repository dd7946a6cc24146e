import Testing

@testable import KeeperCore

struct TimerQueueTests {
    private let ids = (100..<200).map { CredentialID(AppID("wx\($0)")) }

    @Test func `rescheduled timers fire in order of time and then id`() {
        var random = SplitMix64(seed: 1)
        var queue = TimerQueue()
        var times: [CredentialID: Instant] = [:]
        for _ in 0..<2000 {
            let id = ids[Int.random(in: ids.indices, using: &random)]
            if Int.random(in: 0..<4, using: &random) == 0 {
                queue.remove(id)
                times[id] = nil
            } else {
                let time = Instant(.seconds(Int.random(in: 0..<30, using: &random)))
                queue.set(id, to: time)
                times[id] = time
            }
            #expect(queue.earliest == times.values.min())
        }

        let expected = Set(times.values).sorted().flatMap { time in ids.filter { times[$0] == time } }
        #expect(drain(&queue, at: .seconds(30)) == expected)
    }

    @Test func `an urgent timer fires before overdue ones`() {
        var queue = TimerQueue()
        queue.set(ids[0], to: .seconds(-100))
        queue.setUrgent(ids[1])
        #expect(drain(&queue, at: .origin) == [ids[1], ids[0]])
    }

    private func drain(_ queue: inout TimerQueue, at now: Instant) -> [CredentialID] {
        var fired: [CredentialID] = []
        while let id = queue.pop(at: now) {
            fired.append(id)
        }
        return fired
    }
}
