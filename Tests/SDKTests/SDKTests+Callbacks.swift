import KeeperCore
import TestSupport
import Testing

extension SDKTests {
    /// The checks are in `callbacks.py`.
    @Test func whatWechatpySealsIsAcceptedAtTheCallbackURL() async throws {
        let token = "aToken"
        let aesKey = "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFG"
        let callback = "callback: { token: { value: \(token) }, aes-key: { value: \(aesKey) } }"
        var plan = ClusterPlan()
        plan.nodes = 1
        plan.apps = [
            LabApp("wxshop", settings: callback), LabApp("notifier", .wecom, corporation: "ww1", settings: callback),
        ]

        try await Cluster.with(plan) { cluster in
            let checks = try await Finished(
                running: SDKPaths.python,
                [SDKPaths.programs + "/callbacks.py", cluster.nodes[0].http.url],
                environment: ["CALLBACK_TOKEN": token, "CALLBACK_AES_KEY": aesKey, "CORPID": "ww1"]
            )
            try checks.checked()
        }
    }
}
