package import KeeperCore

extension Obstacle {
    package var message: Message {
        switch self {
        case .fetchFailed(let failure): failure.message
        case .alarm(let alarm): alarm.message
        }
    }
}
