package import KeeperCore
package import Localization
import WeChatAPI

extension Unavailability {
    package var message: Message {
        switch self {
        case .fetchFailed(let failure): failure.message
        case .alarm(let alarm): alarm.message
        }
    }
}
