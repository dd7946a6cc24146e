import Basics
import KeeperConfiguration
import KeeperCore

@testable import Callbacks

extension CallbackKeys {
    init(token: String, aesKey: String? = nil, receiver: String = "wx1", isWeCom: Bool = false) {
        let app = App(id: AppID(receiver), secret: Secret(""), tokenType: isWeCom ? .wecom : .stable)
        self.init(token: Secret(token), aesKey: aesKey.map(Secret.init), of: app)
    }
}
