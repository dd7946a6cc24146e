import KeeperCore

extension Schedule {
    /// Reads `cluster.lease` and the durations in `wechat`.
    ///
    /// `wechat.timeout` applies to our own token fetches. `wechat.call-timeout` applies to the gateway, and is read by
    /// `WeChatSettings`.
    init(lease: ConfigNode, wechat: ConfigNode) {
        let defaults = Schedule()
        let secondToHour = Duration.seconds(1) ... .seconds(3600)
        self.init(
            ttl: lease.key("ttl").duration(in: Self.allowedTTL) ?? defaults.ttl,
            callTimeout: wechat.key("timeout").duration(in: Self.allowedCallTimeout) ?? defaults.callTimeout,
            overlap: wechat.key("overlap").duration(in: secondToHour) ?? defaults.overlap,
            watch: wechat.key("watch").duration(in: secondToHour, orZero: true)
        )

        // If a leader dies during a call, the next leader waits out the lease and that call, and then makes its own.
        let repair = ttl + callWindow + callTimeout
        if overlap < repair {
            wechat.key("overlap").warn(.overlapTooShort(overlap, repair: repair))
        }
    }
}
