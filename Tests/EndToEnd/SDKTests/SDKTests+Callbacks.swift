import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

extension SDKTests {
    /// The checks are in `callbacks.py`.
    @Test func `the callback URL accepts pushes encrypted by wechatpy`() async throws {
        let token = "aToken"
        let aesKey = "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFG"
        let callback = "callback: { token: { value: \(token) }, aes-key: { value: \(aesKey) } }"
        var plan = ClusterPlan()
        plan.nodes = 1
        plan.apps = [
            LabApp("wxshop", settings: callback), LabApp("notifier", .wecom, corporation: "ww1", settings: callback),
        ]

        try await Cluster.with(plan) { cluster in
            let checks = try await ProcessResult(
                running: SDKPaths.python,
                [SDKPaths.programs + "/callbacks.py", cluster.nodes[0].http.url],
                environment: ["CALLBACK_TOKEN": token, "CALLBACK_AES_KEY": aesKey, "CORPID": "ww1"]
            )
            try checks.checked()
        }
    }

    /// The programs are in `subscribers.py`.
    @Test func `wechatpy and WeRoBot receive messages and reply with their own keys`() async throws {
        try await Sandbox.with { sandbox in
            let port = try sandbox.port()
            let programKeys = SimulatedKeys(receiver: "")
            let programs = try await sandbox.start(
                SDKPaths.python,
                [SDKPaths.programs + "/subscribers.py", "\(port)"],
                environment: ["TOKEN": programKeys.token, "AES_KEY": programKeys.aesKey ?? ""]
            )
            try await programs.waitFor("listening")

            var keys = SimulatedKeys(receiver: "")
            func app(_ id: String, _ type: TokenType = .stable) -> LabApp {
                let subscriber = "{ id: a, url: 'http://127.0.0.1:\(port)/\(id)', replies: true, \(programKeys.yaml) }"
                return LabApp(
                    id,
                    type,
                    corporation: "ww1",
                    settings: "callback: { \(keys.yaml), subscribers: [\(subscriber)] }"
                )
            }
            var plan = ClusterPlan()
            plan.nodes = 1
            plan.apps = [app("wxshop"), app("notifier", .wecom), app("wxrobot")]

            try await Cluster.with(plan) { cluster in
                for (appid, sdk) in ["wxshop": "wechatpy", "notifier": "wechatpy", "wxrobot": "WeRoBot"] {
                    let isWeCom = appid == "notifier"
                    keys.receiver = isWeCom ? "ww1" : appid
                    let pusher = SimulatedPusher(url: "\(cluster.front.url)/callback/\(appid)", keys: keys)

                    let response = try await pusher.push(SimulatedPusher.text("你好"), .init { $0.isWeCom = isWeCom })

                    guard case .reply(let reply) = response else {
                        throw LabError("\(appid): \(response)\n\(programs.output)")
                    }
                    #expect(reply.callbackField("Content") == "\(sdk): 你好")
                }
            }
        }
    }
}
