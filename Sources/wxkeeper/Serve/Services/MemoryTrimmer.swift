import CLinux
import ServiceLifecycle

/// Returns free memory to the kernel, because glibc does not release the holes in its heap by itself.
struct MemoryTrimmer: Service {
    /// By then, the memory that was used to read the configuration has been freed.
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
