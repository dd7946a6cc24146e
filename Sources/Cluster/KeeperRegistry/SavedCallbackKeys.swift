import Basics
import KeeperConfiguration
import KeeperStore

/// Remembers the callback keys of the configuration file, so that a starting node notices that they were replaced.
struct SavedCallbackKeys: Sendable {
    private let file: EncryptedFile
    /// Nil while the saved keys are up to date.
    private var nextAttempt: ContinuousClock.Instant?

    init(in file: EncryptedFile) {
        self.file = file
    }

    /// Reads the keys, blocking the calling thread.
    func read() -> [CallbackKeyPair] {
        (try? JSON.decode([CallbackKeyPair].self, from: file.read())) ?? []
    }

    mutating func markOutdated(at now: ContinuousClock.Instant) {
        nextAttempt = now
    }

    /// Saves the keys of the registry's configuration file, if the saved ones are outdated and no write has just failed.
    mutating func saveIfDue(_ registry: Registry, at now: ContinuousClock.Instant) async {
        guard let nextAttempt, now >= nextAttempt else { return }
        let isSaved = await file.write(JSON.encode(registry.fileCallbackKeys))
        self.nextAttempt = isSaved ? nil : .now + LocalCopy.retryPause
    }
}
