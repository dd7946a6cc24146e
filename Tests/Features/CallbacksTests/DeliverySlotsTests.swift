import HTTPServer
import KeeperConfiguration
import Testing

@testable import Callbacks

@Suite struct DeliverySlotsTests {
    private let start = ContinuousClock.now

    @Test func `a hanging subscriber leaves the reserved slots to the others`() {
        let slots = DeliverySlots(total: 8)
        let held = slots.take(16, for: crm, isStarting: true, isHanging: true, at: start)

        #expect(slots.take(16, for: bot, isStarting: true, isHanging: false, at: start).count == 1)
        #expect(held.count == 4)
    }

    @Test(arguments: [false, true])
    func `a freed slot goes to a waiting lane, not back to a running one`(isHanging: Bool) {
        let slots = DeliverySlots(total: 2)
        var held = slots.take(16, for: crm, isStarting: true, isHanging: false, at: start)
        #expect(slots.take(1, for: bot, isStarting: true, isHanging: isHanging, at: start).isEmpty)

        held.removeAll()
        held = slots.take(16, for: crm, isStarting: false, isHanging: false, at: start)

        #expect(slots.take(1, for: bot, isStarting: true, isHanging: isHanging, at: start).count == 1)
        #expect(held.count == 1)
    }

    @Test func `a running lane gets every slot again once no other waits`() {
        let slots = DeliverySlots(total: 2)
        var held = slots.take(16, for: crm, isStarting: true, isHanging: false, at: start)
        _ = slots.take(1, for: bot, isStarting: true, isHanging: false, at: start)
        held.removeAll()

        #expect(slots.take(16, for: crm, isStarting: false, isHanging: false, at: start + .seconds(2)).count == 2)
    }
}
