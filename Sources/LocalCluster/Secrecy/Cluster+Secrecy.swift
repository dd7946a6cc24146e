internal import ClusterObservation
internal import WeChatSimulator

extension Cluster {
    /// Where nodes and whoever stands beside them write, and Redis: excepted are the files in which secrets belong, and
    /// in those of Redis tokens that have a mirror there.
    private static let kinds = ["*.log", "*.audit*", "*.rdb", "*.aof"]

    /// Searches whatever this cluster has written and answered for each of its secrets and for every token and ticket
    /// that WeChat remembers: logs, audits, Redis, pages, figures, errors, and the arguments of all processes.
    ///
    /// Answers that hand out a token to whoever may have it are excepted: see `Hearsay`.
    /// - Throws: `SecretsTold` if anything is found.
    package func requireSecrecy() async throws {
        try await askForSecrets()
        for server in redisServers where server.isRunning { try await server.writeDown() }
        let answers = Hearsay.current?.text ?? ""
        let findings = try await Folder.with { folder in
            for (number, child) in children.talkers.enumerated() {
                try folder.write(child.output, to: "\(child.name.replacing("/", with: "-"))-\(number).log")
            }
            try folder.write(answers, to: "answers.log")
            try folder.write(ProcessTable.allArguments, to: "arguments.log")
            let search = SecretSearch(for: hidden, in: folder)
            let told = try await search.findings(in: folder.path, kinds: ["*.log"])
            return try await told + search.findings(in: self.folder.path, kinds: Self.kinds)
        }
        guard findings.isEmpty else { throw SecretsTold(findings: findings) }
    }

    private var hidden: [HiddenText] {
        let mirrored = Set(plan.apps.filter { !$0.publish.isEmpty }.map(\.id))
        let own = [
            HiddenText("cluster secret", secrets.cluster), HiddenText("key of the shop", secrets.shop),
            HiddenText("key of the operator", secrets.operate),
        ]
        let appSecrets = plan.apps.map { HiddenText("AppSecret of \($0.id)", $0.secret) }
        let tokens = wechat.issued.map { appID, token in
            HiddenText("token of \(appID)", token, isMirrored: mirrored.contains(appID))
        }
        return own + appSecrets + tokens
    }

    /// Has every node that lives show its pages, and gives it secrets at the wrong place, which its answer and its log
    /// might repeat.
    private func askForSecrets() async throws {
        let questions = try pages + mistakes
        await withTaskGroup(of: Void.self) { group in
            for node in nodes {
                group.addTask {
                    // Whoever has ended or stands still at a test's end says nothing more.
                    guard await node.status("/livez") == 200 else { return }
                    for question in questions {
                        _ = try? await ask(node.port, on: node.host, question, within: .seconds(2))
                    }
                }
            }
        }
    }

    private var pages: [Question] {
        ["/", "/status", "/metrics", "/health"].map { .get($0, key: secrets.operate) }
    }

    private var mistakes: [Question] {
        get throws {
            guard let app = plan.apps.first, let token = wechat.issued.last?.value else { return [] }
            var broken = try Question.post("/token/refresh", [:], key: secrets.shop)
            broken.body = "{\"access_token\":\"\(token)"
            return [
                broken, try .post("/token/refresh", ["appid": app.id, token: app.secret], key: secrets.shop),
                .get("/token?appid=\(app.id)", key: token), .get("/token?appid=\(token)", key: secrets.shop),
                .get("/\(token)"),
                .get("/cgi-bin/token?grant_type=client_credential&appid=\(app.id)&secret=\(app.secret)"),
            ]
        }
    }
}
