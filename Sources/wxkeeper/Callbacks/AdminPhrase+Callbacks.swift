package import Localization

extension AdminPhrase {
    package static func noSubscriber(_ id: String, of appid: String) -> Localized {
        Localized(en: "app \(appid) has no subscriber \(id)", zh: "应用 \(appid) 没有订阅方 \(id)")
    }
}
