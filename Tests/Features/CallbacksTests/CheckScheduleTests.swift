import Testing

@testable import Callbacks

@Suite struct CheckScheduleTests {
    @Test func `all rows are checked in the first round, and then in every 24th`() {
        var schedule = CheckSchedule()

        #expect((0..<60).filter { _ in schedule.next().maxAge == nil } == [0, 24, 48])
    }

    @Test func `a requested check is made once`() {
        var schedule = CheckSchedule()
        _ = schedule.next()
        schedule.request([crm])

        #expect(schedule.next().subscribers == [crm])
        #expect(schedule.next().subscribers == [])
    }
}
