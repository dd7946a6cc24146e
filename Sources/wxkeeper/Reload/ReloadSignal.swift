import Localization
import ServiceLifecycle
import UnixSignals

/// Reloads on SIGHUP, coalescing the signals that arrive during a reload.
///
/// The signal is blocked before `main` (see CLinux), so an early one stays pending until this service starts.
struct ReloadSignal: Service {
    let reloader: Reloader

    func run() async throws {
        let (pendingReloads, continuation) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

        try await withThrowingDiscardingTaskGroup { group in
            group.addTask {
                for await _ in await UnixSignalsSequence(trapping: .sighup) {
                    continuation.yield()
                }
            }
            for await _ in pendingReloads {
                try await reloader.reload(respondingIn: .english)
            }
        }
    }
}
