import CLinux
import ServiceLifecycle

/// Returns free memory to the kernel; by itself, glibc keeps the holes in its heap.
struct MemoryTrimmer: Service {
    /// By then, what was needed only to read the configuration has been freed.
    private static let initialDelay = Duration.seconds(5)
    private static let interval = Duration.seconds(30)

    func run() async throws {
        try await Task.sleep(for: Self.initialDelay)
        while true {
            malloc_trim(0)
            try await Task.sleep(for: Self.interval)
        }
    }
}
