internal import KeeperCore

/// The table of apps: one page of it, and how to come to the others.
struct AppsView {
    let rows: [Row]
    let search: String
    let orders: [Order]
    /// How many there are, and which are shown.
    let count: String
    /// Whether there are so many that somebody might search.
    let areMany: Bool
    /// The pages before and after this one, none or one each.
    let previous: [Link]
    let next: [Link]

    /// All of fewer apps are seen at a glance.
    private static let few = 10

    /// One row.
    struct Row {
        let appid: String
        let state: String
        let mark: String
        let left: String
        let leftSeconds: Int64
        let lifeSeconds: Int64
        let age: String
        let next: String
        let rotations: String
        let fingerprint: String
        let line: String
        /// None or one.
        let orders: [OrderView]
    }

    /// What may come first.
    struct Order {
        let value: String
        let label: String
        let isChosen: Bool
    }

    /// Another page.
    struct Link {
        let address: String
    }

    init(_ status: NodeStatus, _ visit: Visit) {
        let language = visit.language
        let (chosen, listing) = visit.choice.page(of: status.apps)
        // The leader alone knows when it asks again.
        let isElsewhere = status.health.role != .leader && status.health.leader != nil
        let unplanned = isElsewhere ? Phrase("see the leader", "见 leader") : .nothing
        rows = chosen.map { Row($0, visit, unplanned: unplanned) }
        search = visit.choice.search
        orders = AppChoice.Order.allCases.map {
            Order(value: $0.rawValue, label: $0.words[language], isChosen: $0 == visit.choice.order)
        }
        count = listing.words[language]
        areMany = status.apps.count > Self.few || !visit.choice.search.isEmpty
        previous = listing.page > 1 ? [Link(address: visit.link(to: listing.page - 1))] : []
        next = listing.page < listing.pages ? [Link(address: visit.link(to: listing.page + 1))] : []
    }
}

extension AppsView.Row {
    /// - Parameter unplanned: what stands where this node has no next try.
    fileprivate init(_ app: AppStatus, _ visit: Visit, unplanned: Phrase) {
        let name = app.app.rawValue
        func span(_ time: Duration?, or words: Phrase = .nothing) -> String {
            (time.map { Phrase(span: $0.atLeastZero.wholeSeconds) } ?? words)[visit.language]
        }
        self.init(
            appid: name, state: app.brief[visit.language],
            mark: app.isWell ? "well" : (app.left ?? .zero) > .zero ? "attention" : "bad", left: span(app.left),
            leftSeconds: app.left?.atLeastZero.wholeSeconds ?? 0, lifeSeconds: max(1, app.life?.wholeSeconds ?? 1),
            age: (app.age.map { Phrase(ago: $0.wholeSeconds) } ?? .nothing)[visit.language],
            next: span(app.nextAttempt, or: unplanned), rotations: app.rotationsToday.grouped,
            fingerprint: app.fingerprint?.rawValue ?? Phrase.nothing.english, line: app.line.name,
            orders: visit.mayOperate && !app.app.isTicket ? [.refresh(name, app.line, in: visit.language)] : [])
    }
}

extension AppChoice.Order {
    /// What stands first, for people.
    fileprivate var words: Phrase {
        switch self {
        case .state: Phrase("trouble first", "有问题的在前")
        case .appid: Phrase("by appid", "按 appid")
        case .left: Phrase("ending soonest", "最快到期的在前")
        case .rotations: Phrase("most rotations", "轮换最多的在前")
        }
    }
}

extension StatusDocument.Listing {
    /// Which are shown, for people.
    fileprivate var words: Phrase {
        let found = found.grouped
        guard pages > 1 else {
            return self.found == total
                ? Phrase(same: "") : Phrase("\(found) of \(total.grouped)", "共 \(total.grouped) 个，找到 \(found) 个")
        }
        let (first, last) = (((page - 1) * limit + 1).grouped, min(page * limit, self.found).grouped)
        return Phrase("\(first) to \(last) of \(found)", "第 \(first) 到 \(last) 个，共 \(found) 个")
    }
}
