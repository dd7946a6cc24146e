import Basics
import CCurl
import Glibc

/// Keeps the connection of a request that has been sent alive through an outage, as its `StallDetector` decides.
///
/// A request that ends within a quarter of a second causes no system call here.
struct LinkWatch {
    /// A new connection to the peer, which carries no data.
    private final class Probe {
        /// Long enough for one lost SYN.
        private static let timeout = Duration.seconds(2)

        let deadline = ContinuousClock.now + timeout
        private let socket: CInt

        init?(peerOf connected: CInt) {
            socket = ccurl_connect_to_same_peer(connected)
            guard socket >= 0 else { return nil }
            ccurl_reset_on_close(socket)
        }

        deinit {
            if socket >= 0 {
                close(socket)
            }
        }

        /// Also true if the peer has closed its side since.
        var isConnected: Bool {
            let state = Int(ccurl_tcp_info(socket).tcpi_state)
            return state == TCP_ESTABLISHED || state == TCP_CLOSE_WAIT
        }
    }

    private static let origin = ContinuousClock.now

    private(set) var nextCheck = tick(after: .now)
    /// Whether the socket's user timeout has ever been changed.
    private(set) var hasChangedSocket = false
    private let normalUserTimeout: Duration
    private var detector = StallDetector()
    private var probe: Probe?

    init(normalUserTimeout: Duration) {
        self.normalUserTimeout = normalUserTimeout
    }

    var isStalled: Bool { detector.isStalled }

    func isDead(at now: ContinuousClock.Instant) -> Bool { detector.isDead(at: now) }

    /// Samples the connection if that is due.
    ///
    /// `socket` is nil while libcurl has paused the request.
    mutating func check(_ socket: CInt?, at now: ContinuousClock.Instant) {
        guard now >= nextCheck else { return }
        nextCheck = Self.tick(after: now)
        guard let socket else { return }

        detector.record(Self.sample(of: socket), at: now)
        let userTimeout = detector.userTimeout(at: now)
        hasChangedSocket = hasChangedSocket || userTimeout != nil
        if hasChangedSocket {
            ccurl_set_user_timeout(socket, CInt(clamping: (userTimeout ?? normalUserTimeout).milliseconds))
        }
        updateProbe(for: socket, at: now)
    }

    private mutating func updateProbe(for socket: CInt, at now: ContinuousClock.Instant) {
        guard isStalled else {
            probe = nil
            return
        }
        if let probe, now < probe.deadline {
            if probe.isConnected {
                detector.recordProbe(isConnected: true, at: now)
            }
            return
        }
        // Close the old probe first, because a request may use only two file descriptors.
        detector.recordProbe(isConnected: probe.take()?.isConnected ?? false, at: now)
        probe = Probe(peerOf: socket)
    }

    /// All requests are sampled at the same moments, because each wake-up makes the client look at all of them.
    private static func tick(after time: ContinuousClock.Instant) -> ContinuousClock.Instant {
        let period = StallDetector.samplePeriod
        return origin + period * (((time - origin) / period).rounded() + 1)
    }

    private static func sample(of socket: CInt) -> StallDetector.Sample {
        let info = ccurl_tcp_info(socket)
        let isSending = ccurl_unacknowledged_bytes(socket) > 0
        // A peer whose buffer is full gets probes too. Linux answers only two a second, so it may skip an early one.
        let toleratedProbes = isSending ? 1 : 0
        let isSilent = info.tcpi_retransmits > 0 || info.tcpi_probes > toleratedProbes
        guard isSilent else { return info.tcpi_ca_state == TCP_CA_Open.rawValue ? .flowing : .recovering }
        return isSending ? .silentWhileSending : .silentWhileWaiting
    }
}
