internal import KeeperCore

extension NodeHealth.ReasonNotReady {
    /// The same for a person.
    var words: Phrase {
        switch self {
        case .draining: Phrase("it is shutting down", "正在停机")
        case .stuck: Phrase("its loop does not turn", "主循环卡住了")
        case .starting: Phrase("it has not read the store yet", "还没有从 Redis 读到数据")
        case .appsNotAskedYet: Phrase("some app has never been asked for", "有的应用还从未取过 token")
        case .noValidToken: Phrase("no app has a valid token", "没有一个应用有可用的 token")
        case .outOfStep:
            Phrase(
                "it is out of step with the cluster and cannot confirm that its tokens work", "与集群脱节，无法确认 token 是否有效")
        }
    }

    /// What to do about it.
    var deed: Phrase {
        switch self {
        case .draining: Phrase("Nothing: ask another node", "不用处理：请改用其他节点")
        case .stuck: Phrase("Restart it, and keep its log", "重启它，并保留日志")
        case .starting:
            Phrase("Wait some seconds; then see whether it reaches Redis", "等几秒；然后检查它能否连上 Redis")
        case .appsNotAskedYet:
            Phrase("Wait until a node leads: it asks WeChat for them at once", "等有了 leader，它会立刻去取")
        case .noValidToken: Phrase("See what is wrong with each app", "看每个应用出了什么问题")
        case .outOfStep:
            Phrase("Restore its connection to Redis", "恢复它与 Redis 的连接")
        }
    }
}

extension StoreRefusal {
    /// Reason and remedy in one sentence, as `description` has them.
    var words: Phrase {
        let book = PhraseBook.standard
        return Phrase(description, "\(book.phrase(reason).chinese)（\(code)）；\(book.phrase(remedy).chinese)")
    }
}
