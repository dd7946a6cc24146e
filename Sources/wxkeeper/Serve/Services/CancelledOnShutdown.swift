import ServiceLifecycle

/// Cancels the wrapped service on graceful shutdown.
///
/// Use this for services that need no cleanup.
struct CancelledOnShutdown: Service {
    let service: any Service

    func run() async throws {
        do {
            try await cancelWhenGracefulShutdown { try await service.run() }
        } catch is CancellationError {
            // Cancellation is expected.
        }
    }
}
