package import Localization

/// The response to `POST /operate/test-fetches`: whether one node could fetch its tokens while it led.
package struct FetchTestResult: Decodable, Sendable {
    struct Failure: Decodable {
        let appid: String
        let cause: String
    }

    private static let maxListedApps = 3

    package let node: String
    let apps: Int
    let tested: Int
    let failures: [Failure]

    package var hasPassed: Bool { failures.isEmpty }

    /// Whether the node tested only some of its apps, although nothing failed.
    var isSample: Bool { hasPassed && tested < apps }

    package var note: Localized {
        hasPassed
            ? Localized(
                en: "node \(node) can fetch from WeChat (apps: \(tested))",
                zh: "节点 \(node) 可以从微信获取 token（\(tested) 个应用）"
            )
            : Localized(en: "node \(node) cannot fetch from WeChat", zh: "节点 \(node) 无法从微信获取 token")
    }

    /// One line for each of the first few apps that failed.
    var violations: [Localized] {
        var lines = failures.prefix(Self.maxListedApps).map { failure in
            Localized(
                en: "node \(node) cannot fetch the token of \(failure.appid): \(verbatim: failure.cause)",
                zh: "节点 \(node) 无法获取 \(failure.appid) 的 token：\(verbatim: failure.cause)"
            )
        }
        let unlisted = failures.count - lines.count
        if unlisted > 0 {
            lines.append(
                Localized(en: "node \(node) failed for \(unlisted) more apps", zh: "节点 \(node) 另有 \(unlisted) 个应用失败")
            )
        }
        return lines
    }
}
