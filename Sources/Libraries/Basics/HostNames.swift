import Dispatch
import Glibc
import Synchronization

/// Looks up names for connections that cannot wait long.
///
/// If a name server is silent, the C library tries the next after 5 s, which is longer than our timeouts. So a lookup
/// carries on after its callers have given up, and the last answer is used for as long as no name server replies.
package final class HostNames: Sendable {
    /// Why there is no address.
    package enum Failure: Error {
        case unknown, noAnswer

        package var reason: String { self == .unknown ? "unknown host name" : "no answer from DNS" }
    }

    package typealias Answer = Result<[String], Failure>

    private struct Entry {
        var answer: Answer = .failure(.noAnswer)
        var lookupStart: ContinuousClock.Instant?
        var waiters: [AsyncStream<Never>.Continuation] = []
    }

    /// Uses the system's resolver, including `/etc/hosts`.
    package static let shared = HostNames(resolve: systemResolve)

    private let entries = Mutex<[String: Entry]>([:])
    private let resolve: @Sendable (String) -> Answer

    /// `resolve` runs on a thread of its own and may block.
    package init(resolve: @escaping @Sendable (String) -> Answer) { self.resolve = resolve }

    /// The addresses of a host, in the order to try them; waits at most `timeout`, or until cancelled.
    package func addresses(of host: String, within timeout: Duration) async throws(Failure) -> [String] {
        let (answered, waiter) = AsyncStream.makeStream(of: Never.self)
        let needsLookup = entries.withLock { entries in
            // A Sentinel can name any number of hosts.
            if entries.count >= 100 { entries = entries.filter { $0.value.lookupStart != nil } }
            var entry = entries[host] ?? Entry()
            let isRunning = entry.lookupStart.map { .now - $0 < .seconds(60) } ?? false
            if !isRunning { (entry.lookupStart, entry.waiters) = (.now, []) }
            entry.waiters.append(waiter)
            entries[host] = entry
            return !isRunning
        }
        if needsLookup, !startThread({ self.store(self.resolve(host), for: host) }) {
            store(.failure(.noAnswer), for: host)
        }
        DispatchQueue.global().asyncAfter(deadline: .now() + timeout / .seconds(1)) { waiter.finish() }
        for await _ in answered {}
        return try entries.withLock { $0[host]?.answer ?? .failure(.noAnswer) }.get()
    }

    private func store(_ answer: Answer, for host: String) {
        let waiters = entries.withLock { entries in
            let old = entries[host] ?? Entry()
            entries[host] = Entry(answer: answer == .failure(.noAnswer) ? old.answer : answer)
            return old.waiters
        }
        for waiter in waiters { waiter.finish() }
    }

    private static func systemResolve(_ host: String) -> Answer {
        var hints = unsafe addrinfo()
        unsafe hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let code = unsafe getaddrinfo(host, nil, &hints, &list)
        let noData: Int32 = -5  // EAI_NODATA, which glibc hides from Swift.
        guard code == 0 else { return .failure(code == EAI_NONAME || code == noData ? .unknown : .noAnswer) }
        defer { unsafe freeaddrinfo(list) }
        var addresses: [String] = []
        var next = unsafe list
        while let entry = unsafe next?.pointee {
            var text = [UInt8](repeating: 0, count: 128)
            if unsafe getnameinfo(entry.ai_addr, entry.ai_addrlen, &text, 128, nil, 0, NI_NUMERICHOST) == 0 {
                addresses.append(String(utf8: text.prefix { $0 != 0 }))
            }
            unsafe next = entry.ai_next
        }
        return addresses.isEmpty ? .failure(.unknown) : .success(addresses)
    }
}

/// Runs blocking work on a new, detached thread; false if the system refuses to start one.
package func startThread(_ body: @escaping @Sendable () -> Void) -> Bool {
    let work = unsafe Unmanaged.passRetained(DispatchWorkItem(block: body))
    var thread = pthread_t()
    let start: @convention(c) (UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? = {
        unsafe Unmanaged<DispatchWorkItem>.fromOpaque($0!).takeRetainedValue().perform()
        return nil
    }
    let isStarted = unsafe pthread_create(&thread, nil, start, work.toOpaque()) == 0
    if isStarted { pthread_detach(thread) } else { unsafe work.release() }
    return isStarted
}
