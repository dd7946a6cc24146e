import ServiceLifecycle

/// Wraps a service that runs until it is cancelled, and has nothing to finish at a shutdown.
struct CancelledOnShutdown: Service {
    let service: any Service

    func run() async throws {
        do {
            try await cancelWhenGracefulShutdown { try await service.run() }
        } catch is CancellationError {
            // This is how such a service ends.
        }
    }
}
