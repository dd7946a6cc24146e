import KeeperCore
import KeeperMessages

extension Schedule {
    /// Reads `cluster.lease` and the times in `wechat`.
    init(lease: Value, wechat: Value) {
        let defaults = Schedule()
        let secondToHour = Duration.seconds(1) ... .seconds(3600)
        self.init(
            ttl: lease["ttl"].duration(in: Self.allowedTTL) ?? defaults.ttl,
            callTimeout: wechat["timeout"].duration(in: Self.allowedCallTimeout) ?? defaults.callTimeout,
            overlap: wechat["overlap"].duration(in: secondToHour) ?? defaults.overlap,
            watch: wechat["watch"].duration(in: secondToHour, orZero: true) ?? defaults.watch
        )

        // If a leader dies during a call, the next one waits for the lease and for that call, then makes its own.
        let repair = ttl + callWindow + callTimeout
        if overlap < repair {
            wechat["overlap"].warn(.overlapTooShort(overlap, repair: repair))
        }
    }
}
