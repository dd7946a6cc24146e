import CLinux
import ServiceLifecycle

/// Periodically returns free memory to the kernel.
///
/// glibc does not do this automatically when the heap is fragmented.
struct MemoryTrimmer: Service {
    /// Long enough for the memory used to parse the configuration to be freed.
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
