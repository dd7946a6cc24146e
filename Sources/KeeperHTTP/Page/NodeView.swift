internal import KeeperCore

/// One row of the table of nodes.
struct NodeView {
    let name: String
    let state: String
    let mark: String
    let wechat: String
    let address: String
    let lastSeen: String
    /// None or one.
    let orders: [OrderView]

    init(_ seen: SeenMember, _ status: NodeStatus, _ visit: Visit) {
        let (member, language) = (seen.member, visit.language)
        let isLeader = member.name == status.health.leader
        let trouble = seen.trouble(seenBy: status.me)?.cause
        let role = seen.isMissing ? nil : Phrase(same: isLeader ? "leader" : "follower")
        let contact = member.reachesWeChat ? Phrase("no problem seen", "未见异常") : Phrase("not usable", "不可用")
        name = member.name.rawValue
        state = [role, trouble].compactMap(\.self).joined(by: "; ", "；")[language]
        mark = trouble != nil ? "attention" : isLeader ? "well" : "plain"
        wechat = (seen.isMissing ? .nothing : contact)[language]
        address = member.address
        lastSeen = Phrase(ago: status.lastSeen(seen).wholeSeconds)[language]
        let hasPeer = status.members.count { !$0.isMissing } > 1
        orders = visit.mayOperate && isLeader && hasPeer ? [.stepDown(name, in: language)] : []
    }
}
