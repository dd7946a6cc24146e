package import Localization

/// The output of `wxkeeper listen`.
package enum ListenPhrase {
    package static func started(appid: String, url: String) -> Localized {
        Localized(
            en: "Forwarding events for \(appid) to \(url). Press Ctrl-C to stop.",
            zh: "正在把 \(appid) 的事件转发到 \(url)，按 Ctrl-C 退出。"
        )
    }

    package static let willRetry = Localized(en: "retrying in a minute", zh: "一分钟后重试")

    package static func programUnreachable(url: String, cause: String) -> Localized {
        Localized(
            en: "cannot connect to \(url) (\(cause)): start the program, or check --to",
            zh: "无法连接 \(url)（\(cause)），请启动本地程序，或核对 --to"
        )
    }

    package static func waiting(reason: String) -> Localized {
        Localized(en: "\(reason); retrying every second", zh: "\(reason)；每秒重试一次")
    }
}
