import KeeperConfiguration
import Testing

@testable import Callbacks

@Suite struct DeliverySlotsTests {
    @Test func `a hanging subscriber leaves the reserved slots to the others`() {
        var slots = DeliverySlots(total: 8)

        #expect(slots.take(16, for: crm, isHanging: true) == 4)
        #expect(slots.take(16, for: bot, isHanging: false) == 1)
    }

    @Test(arguments: [false, true])
    func `a lane that got no slot is next in line for a freed one`(isHanging: Bool) {
        var slots = DeliverySlots(total: 2)
        let count = slots.take(16, for: crm, isHanging: false)
        #expect(slots.take(1, for: bot, isHanging: isHanging) == 0)
        #expect(slots.nextInLine() == nil)

        slots.release(count, of: crm)

        #expect(slots.nextInLine() == bot)
        #expect(slots.take(1, for: bot, isHanging: isHanging) == 1)
    }

    @Test func `a lane gets every slot again once no other waits`() {
        var slots = DeliverySlots(total: 2)
        let count = slots.take(16, for: crm, isHanging: false)
        _ = slots.take(1, for: bot, isHanging: false)
        slots.release(count, of: crm)
        _ = slots.nextInLine()

        #expect(slots.take(16, for: crm, isHanging: false) == 2)
    }
}
