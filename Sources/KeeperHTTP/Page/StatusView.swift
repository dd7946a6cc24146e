internal import Foundation
internal import KeeperCore

/// What the template shows, ready to be read, in one language.
struct StatusView {
    let style = StatusPage.style + StatusPage.layout
    let script = StatusPage.script
    let language: String
    let languages: [LanguageView]
    let now: TimeView
    let name: String
    /// Who leads and how the apps are, in one line.
    let headline: String
    let level: String
    let change: ChangeView
    let concerns: [ConcernView]
    let facts: [Fact]
    let apps: AppsView
    let nodes: [NodeView]
    let terms: [EntryView]
    let rotations: [EntryView]
    /// Why there is no history; empty if there is.
    let silence: String
    let counters: [Fact]
    let mayOperate: Bool

    /// A figure with its name.
    struct Fact {
        let label: String
        let value: String
    }

    /// A link to the page in one of its languages.
    struct LanguageView {
        let code: String
        let name: String
        let isChosen: Bool
    }

    /// Why the node leads that does.
    struct ChangeView {
        let reason: String
        let time: [TimeView]
        let ago: String
    }

    /// What somebody should look at.
    struct ConcernView {
        let level: String
        let subject: String
        let cause: String
        let deed: String
    }

    /// - Parameter history: nil if Redis does not tell it.
    init(_ status: NodeStatus, _ measured: Measurements, _ history: History?, for visit: Visit, at date: Date) {
        let language = visit.language
        let verdict = Verdict(status)
        let leader = status.health.leader?.rawValue
        self.language = language.rawValue
        languages = Language.allCases.map { LanguageView($0, isChosen: $0 == language) }
        now = TimeView(date)
        name = status.me.name.rawValue
        headline = Self.headline(leader, verdict.summary)[language]
        level = verdict.level.rawValue
        change = ChangeView(status.health, history, language, at: date)
        concerns = Concern.all(in: status).map { ConcernView($0, language) }
        facts = Self.facts(status, language)
        apps = AppsView(status, visit)
        nodes = status.members.map { NodeView($0, status, visit) }
        terms = (history?.terms ?? []).prefix(StatusPage.mostEntries).map { EntryView($0, language) }
        rotations = (history?.rotations ?? []).prefix(StatusPage.mostEntries).map { EntryView($0, language) }
        silence = history == nil ? Phrase("Redis does not tell what has happened", "暂时无法从 Redis 读取历史记录")[language] : ""
        counters = Self.counters(status, measured, language)
        mayOperate = visit.mayOperate
    }

    private static func headline(_ leader: String?, _ summary: Phrase) -> Phrase {
        guard let leader else { return summary }
        return Phrase("\(leader) leads. \(summary.english)", "当前 leader：\(leader)。\(summary.chinese)")
    }

    private static func facts(_ status: NodeStatus, _ language: Language) -> [Fact] {
        let health = status.health
        let lease = health.leaseLeft?.atLeastZero.milliseconds
        let redis: Phrase =
            health.storeRefusal.map { Phrase("refuses: \($0.code)", "拒绝：\($0.code)") }
            ?? (health.isStoreReachable ? Phrase("reachable", "正常") : Phrase("does not answer", "没有响应"))
        let age = health.syncAge.map { Self.seconds($0.milliseconds) }
        return [
            Fact(
                label: Phrase("Lease left", "租约剩余")[language], value: (lease.map(seconds) ?? .nothing)[language]),
            Fact(label: Phrase("Epoch", "任期")[language], value: "\(health.epoch)"),
            Fact(label: "Redis", value: redis[language]),
            Fact(
                label: Phrase("In step", "最近同步")[language],
                value: (age.map { Phrase("\($0.english) ago", "\($0.chinese)前") } ?? Phrase("never", "从未"))[language]),
        ]
    }

    private static func counters(_ status: NodeStatus, _ measured: Measurements, _ language: Language) -> [Fact] {
        let least = status.apps.lazy.compactMap(\.left).min()?.atLeastZero.wholeSeconds
        let figures: [(Phrase, String)] = [
            (Phrase("Seconds left, the least of any token", "最短的剩余秒数"), least?.grouped ?? "–"),
            (Phrase("Start time of this node", "本节点启动时间"), Phrase(ago: status.uptime.wholeSeconds)[language]),
            (Phrase("Timer runs of this node", "本节点定时器执行次数"), measured.ticks.total.grouped),
            (Phrase("Refreshes done by this node", "本节点获取成功"), measured.fetched.total.grouped),
            (Phrase("Refreshes failed at this node", "本节点获取失败"), measured.failedFetches.grouped),
        ]
        return figures.map { Fact(label: $0.0[language], value: $0.1) }
    }

    /// `4.2 s`.
    private static func seconds(_ milliseconds: Int64) -> Phrase {
        let number = "\(milliseconds / 1000).\(milliseconds % 1000 / 100)"
        return Phrase("\(number) s", "\(number) 秒")
    }
}

extension StatusView.LanguageView {
    fileprivate init(_ language: Language, isChosen: Bool) {
        self.init(
            code: language.rawValue, name: Phrase("English", "中文")[language], isChosen: isChosen)
    }
}

extension StatusView.ChangeView {
    fileprivate init(_ health: NodeHealth, _ history: History?, _ language: Language, at date: Date) {
        guard let change = LeaderChange(to: health.epoch, in: history?.terms ?? []) else {
            let reason =
                history == nil
                ? Phrase("cannot be read from Redis right now", "暂时无法从 Redis 读取") : Phrase("not told yet", "尚无记录")
            self.init(reason: reason[language], time: [], ago: "")
            return
        }
        let order = change.client.map { Phrase(", as \($0) ordered", "（由 \($0) 发起）")[language] } ?? ""
        self.init(
            reason: change.reason[language] + order, time: [TimeView(change.date)],
            ago: Phrase(ago: max(0, Int64(date.timeIntervalSince(change.date))))[language])
    }
}

extension StatusView.ConcernView {
    fileprivate init(_ concern: Concern, _ language: Language) {
        let others = concern.others
        let more = others == 0 ? "" : Phrase(" and \(others.grouped) more", " 等 \((others + 1).grouped) 个")[language]
        self.init(
            level: concern.level.rawValue, subject: concern.subject.map { $0 + more } ?? "",
            cause: concern.cause[language], deed: concern.deed[language])
    }
}
