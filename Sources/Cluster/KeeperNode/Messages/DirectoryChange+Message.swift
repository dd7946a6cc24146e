import KeeperCore
import KeeperRegistry
import Localization

extension DirectoryChange {
    /// The sentence for the history and the audit log.
    func summary(by author: String) -> Localized {
        switch self {
        case .addedClient(let id):
            Localized(en: "\(author) added client \(id)", zh: "\(author) 添加了客户端 \(id)")
        case .editedClient(let id, let keys):
            Localized(
                en: "\(author) changed client \(id)\(Self.list(keys))",
                zh: "\(author) 修改了客户端 \(id)\(Self.list(keys))"
            )
        case .rotatedKey(let id, grace: .zero):
            Localized(
                en: "\(author) rotated the key for client \(id) and revoked the old key immediately",
                zh: "\(author) 更换了客户端 \(id) 的密钥，旧密钥立即失效"
            )
        case .rotatedKey(let id, let grace):
            Localized(
                en: "\(author) rotated the key for client \(id) with a grace period of \(grace)",
                zh: "\(author) 更换了客户端 \(id) 的密钥，旧密钥 \(grace)后失效"
            )
        case .revokedClient(let id) where author == HistoryEntry.fileAuthor:
            Localized(
                en: "client \(id) was removed from the file, which does not revoke its keys",
                zh: "客户端 \(id) 已从配置文件中删除，但它的密钥并未吊销"
            )
        case .revokedClient(let id):
            Localized(en: "\(author) revoked client \(id)", zh: "\(author) 吊销了客户端 \(id)")
        case .suspendedClient(let id):
            Localized(en: "\(author) suspended client \(id)", zh: "\(author) 暂停了客户端 \(id)")
        case .resumedClient(let id):
            Localized(en: "\(author) resumed client \(id)", zh: "\(author) 恢复了客户端 \(id)")
        case .addedApp(let id):
            Localized(en: "\(author) added app \(id)", zh: "\(author) 添加了应用 \(id)")
        case .editedApp(let id, keys: ["secret"]):
            Localized(en: "\(author) changed the secret for app \(id)", zh: "\(author) 更新了应用 \(id) 的 AppSecret")
        case .editedApp(let id, let keys):
            Localized(
                en: "\(author) changed app \(id)\(Self.list(keys))",
                zh: "\(author) 修改了应用 \(id)\(Self.list(keys))"
            )
        case .setCallbackGrace(let id, grace: .zero):
            Localized(
                en: "\(author) revoked the previous callback keys of app \(id)",
                zh: "\(author) 吊销了应用 \(id) 的旧回调密钥"
            )
        case .setCallbackGrace(let id, let grace):
            Localized(
                en: "\(author) gave the previous callback keys of app \(id) a grace period of \(grace)",
                zh: "\(author) 把应用 \(id) 的旧回调密钥设为 \(grace)后失效"
            )
        case .removedApp(let id):
            Localized(en: "\(author) removed app \(id)", zh: "\(author) 删除了应用 \(id)")
        case .addedSubscriber(let name, let app, let destination):
            Localized(
                en: "\(author) added subscriber \(name) (\(destination)) to app \(app)",
                zh: "\(author) 为应用 \(app) 添加了订阅方 \(name)（\(destination)）"
            )
        case .redirectedSubscriber(let name, let app, let destination):
            Localized(
                en: "\(author) redirected subscriber \(name) of app \(app) to \(destination)",
                zh: "\(author) 把应用 \(app) 的订阅方 \(name) 改为投递到 \(destination)"
            )
        case .removedSubscriber(let name, let app):
            Localized(
                en: "\(author) removed subscriber \(name) from app \(app)",
                zh: "\(author) 删除了应用 \(app) 的订阅方 \(name)"
            )
        }
    }

    private static func list(_ keys: [String]) -> Localized {
        guard !keys.isEmpty else { return Localized(verbatim: "") }
        return Localized(en: " (\(list: keys))", zh: "（\(list: keys)）")
    }
}
