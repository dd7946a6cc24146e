import CCurl
import Glibc

/// A set of descriptors that can be waited on at a cost that does not depend on its size.
///
/// Events are level-triggered. The kernel removes a descriptor from the set when it is closed.
struct Epoll: ~Copyable {
    struct Events: OptionSet {
        let rawValue: UInt32

        static let readable = Events(rawValue: EPOLLIN.rawValue)
        static let writable = Events(rawValue: EPOLLOUT.rawValue)
        static let peerClosed = Events(rawValue: EPOLLRDHUP.rawValue)
    }

    private let descriptor = epoll_create1(CInt(EPOLL_CLOEXEC))
    private let capacity: Int

    /// - Parameter capacity: The most descriptors that one `wait` returns.
    init(capacity: Int) {
        self.capacity = capacity
        precondition(descriptor >= 0, "cannot create an epoll instance; check the limit on open files")
    }

    deinit {
        close(descriptor)
    }

    /// Adds a descriptor, or changes the events that it is watched for.
    ///
    /// If the kernel is out of memory or watches, the descriptor is never reported.
    func watch(_ watched: CInt, for events: Events) {
        var event = unsafe epoll_event(events: events.rawValue, data: epoll_data_t(fd: watched))
        // SAFETY: The kernel copies the event.
        if unsafe epoll_ctl(descriptor, EPOLL_CTL_ADD, watched, &event) != 0, errno == EEXIST {
            unsafe epoll_ctl(descriptor, EPOLL_CTL_MOD, watched, &event)
        }
    }

    func remove(_ watched: CInt) {
        epoll_ctl(descriptor, EPOLL_CTL_DEL, watched, nil)
    }

    /// Returns the descriptors that have an event or an error, or none if the wait times out or is interrupted.
    func wait(milliseconds: CInt) -> [CInt] {
        // SAFETY: The kernel initializes as many events as it returns, and no more than `capacity`.
        unsafe withUnsafeTemporaryAllocation(of: epoll_event.self, capacity: capacity) { events in
            let count = unsafe epoll_wait(descriptor, events.baseAddress!, CInt(capacity), milliseconds)
            return unsafe events.prefix(max(Int(count), 0)).map { unsafe $0.data.fd }
        }
    }
}
