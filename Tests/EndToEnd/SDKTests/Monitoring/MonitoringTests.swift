import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Runs the alert rules and the dashboard in Prometheus, against a cluster that has traffic and then falls apart.
///
/// To Prometheus, a misspelled metric or label is not an error but an empty result, so each is looked up separately.
@Suite(.throttled, .needsSDKs) struct MonitoringTests {
    private let shop = "wxshop"
    private let blog = "wxblog"

    @Test func `alerts fire, and every query matches real series`() async throws {
        var plan = ClusterPlan()
        plan.apps = [LabApp(shop, settings: "name: Shop"), LabApp(blog, .classic, settings: "name: Blog")]
        plan.apps[1].simulated.callsPerDay = ["/cgi-bin/message/send": 1]

        try await Cluster.with(plan) { cluster in
            let prometheus = try await Prometheus(scraping: cluster)
            try await prometheus.waitForSeries(of: "sum by (job) (wxkeeper_ready) == \(plan.nodes)")
            try await eventually("a healthy cluster has no alerts", every: .seconds(1)) {
                try await prometheus.rules.allSatisfy { $0.health == "ok" && $0.alerts.isEmpty }
            }

            try await sendTraffic(to: cluster, watchedBy: prometheus)
            try await breakApps(of: cluster, watchedBy: prometheus)
            try await breakServers(of: cluster, watchedBy: prometheus)

            try await checkRules(in: prometheus)
            for job in Prometheus.jobs {
                try await check(Dashboard(job: job.name, namespace: job.namespace), in: prometheus)
            }
        }
    }

    // MARK: Traffic and faults

    private func sendTraffic(to cluster: Cluster, watchedBy prometheus: Prometheus) async throws {
        for node in cluster.nodes {
            try await node.http.report(cluster.token(of: shop), of: shop)
            try await node.http.using(key: "unknown").send("GET", "/token")
        }
        try await CallbackLoad.with(cluster) { load in
            await load.stopSubscribers([.crm])
            try await load.push(5, perSecond: 5)
            try await prometheus.waitForSeries(of: "wxkeeper_events_waiting > 0")
        }
    }

    private func breakApps(of cluster: Cluster, watchedBy prometheus: Prometheus) async throws {
        async let _: Void = exceedQuota(in: cluster)
        // A rate needs two scrapes, and this node will soon be killed.
        try await prometheus.waitForSeries(of: #"count_over_time(wxkeeper_requests_total{kind="call"}[1m]) > 1"#)
        try await cluster.replaceToken(of: blog)

        let token = try await cluster.token(of: shop)
        cluster.wechat.put(SimulatedApp(id: shop, secret: "reset-at-wechat"))
        cluster.wechat.revoke(shop)
        try await eventually("the token is found dead", every: .seconds(1)) {
            try await cluster.front.report(token, of: shop).status == 502
        }

        try await prometheus.waitForAlert("WxkeeperExternalRotation", saying: blog)
        try await prometheus.waitForAlert("WxkeeperCredentialsRejected", saying: "\(shop) (40125)")
        try await prometheus.waitForAlert("WxkeeperNoToken", saying: shop)
        try await prometheus.waitForAlert("WxkeeperQuotaExceeded", saying: "limit: 1")
    }

    /// Sends messages until the task is cancelled, so that the alarm returns if midnight in Beijing clears it.
    private func exceedQuota(in cluster: Cluster) async throws {
        let caller = cluster.front.using(key: cluster.plan.callerKey)
        while true {
            try await caller.send(
                "POST",
                "/cgi-bin/message/send?from_appid=\(blog)",
                json: #"{"text":{"content":"a"}}"#
            )
            try await Task.sleep(for: .seconds(1))
        }
    }

    private func breakServers(of cluster: Cluster, watchedBy prometheus: Prometheus) async throws {
        let node = cluster.nodes[0]
        try await eventually("three crashes are counted", within: .seconds(180)) {
            await node.kill()
            try await node.release()
            try await node.start()
            try await eventually("the node is back") { await node.http.token(of: blog) != nil }
            return try await !prometheus.series(of: "wxkeeper_member_crashes >= 3").isEmpty
        }
        try await prometheus.waitForAlert("WxkeeperNodeCrashing", saying: "crashing")

        try node.configure(replacing: "clients:", with: "mistake:")
        node.send(.hangUp)
        try await prometheus.waitForAlert("WxkeeperReloadFailed", saying: ":\(node.http.port)")

        await cluster.redis.stop()
        try await prometheus.waitForAlert("WxkeeperRedisUnreachable", saying: "Redis: 3")

        for node in cluster.nodes {
            await node.kill()
        }
        try await prometheus.waitForAlert("WxkeeperDown", saying: "No node")
    }

    // MARK: Checking the queries

    private func checkRules(in prometheus: Prometheus) async throws {
        for rule in try await prometheus.rules {
            let text = rule.annotations.values.joined(separator: "\n")
            let shownLabels = text.matches(of: /\$labels\.(\w+)/).map { String($0.1) }
            try await check(rule.query, showing: shownLabels, in: prometheus)

            // Some descriptions run a query of their own, to name the affected apps.
            for match in text.matches(of: /printf "(?<query>[^"]+)"/) {
                let query = match.query.replacing("=%q", with: #"=~".+""#)
                try await check(String(query), in: prometheus)
            }
        }
    }

    private func check(_ dashboard: Dashboard, in prometheus: Prometheus) async throws {
        try #require(!dashboard.targets.isEmpty)
        for query in dashboard.variableQueries {
            try await check(query, in: prometheus)
        }
        for target in dashboard.targets {
            try await check(target.expr, in: prometheus)

            // Some panels hide their zeros, such as the one for lost events.
            let series = try await prometheus.series(of: target.expr.replacing(/\s> 0$/, with: ""))
            #expect(!series.isEmpty, "no data for \(target.expr)")
            #expect(Set(target.legendLabels).isSubset(of: series.flatMap(\.keys)), "the legend of \(target.expr)")
        }
    }

    /// Expects that a query evaluates, that each selector matches a series, and that every label in use exists.
    private func check(_ query: String, showing shownLabels: [String] = [], in prometheus: Prometheus) async throws {
        _ = try await prometheus.series(of: query)

        // Only one of the jobs has a namespace.
        var knownLabels: Set = ["namespace"]
        for selector in selectors(in: query) {
            var series = try await prometheus.series(of: selector)
            if series.isEmpty, try isDeclaredAlarm(selector) {
                series = try await prometheus.series(of: "wxkeeper_alarms")
            }
            #expect(!series.isEmpty, "nothing matches \(selector)")
            knownLabels.formUnion(series.flatMap(\.keys))
        }

        let groupLabels = query.matches(of: Self.labelList).flatMap { $0.1.split(separator: ", ") }.map(String.init)
        let unknownLabels = Set(groupLabels + shownLabels).subtracting(knownLabels)
        #expect(unknownLabels.isEmpty, "\(query)")
    }

    private static var labelList: Regex<(Substring, Substring)> { /\b(?:by|without|on|ignoring) ?\(([^)]*)\)/ }

    /// Returns a query's selectors.
    ///
    /// Each `!=` becomes `=`, because a misspelled label or value would otherwise match everything.
    private func selectors(in query: String) -> [String] {
        let functionOrOperator = /\w+ *\(|\b(?:and|or|unless)\b/
        let operands = query.replacing(Self.labelList, with: "").replacing(functionOrOperator, with: "")
        return operands.matches(of: /\b[a-z_]\w*(?:\{[^}]*\})?/).map { String($0.output).replacing("!=", with: "=") }
    }

    /// Whether a selector asks for a kind of alarm that `AlarmKind` declares.
    ///
    /// Some kinds have a series only while they are raised, which can take many minutes or a full disk.
    private func isDeclaredAlarm(_ selector: String) throws -> Bool {
        guard let match = selector.wholeMatch(of: /wxkeeper_alarms\{kind=(?<kind>"[a-z-]+")\}/) else { return false }
        return try readFile(repositoryPath + "/Sources/Platform/Alarms/AlarmKind.swift").contains(match.kind)
    }
}
