import FoundationEssentials
import KeeperCore
package import Storage

/// A small encrypted file in `node.state`, which a node can do without.
package struct EncryptedFile: Sendable {
    private let name: String
    private let folder: String
    private let keyring: Keyring
    private let disk: DiskQueue

    package init(_ name: String, in folder: String, keyring: Keyring) {
        self.init(name, in: folder, keyring: keyring, disk: DiskQueue(folder: folder))
    }

    init(_ name: String, in folder: String, keyring: Keyring, disk: DiskQueue) {
        self.name = name
        self.folder = folder
        self.keyring = keyring
        self.disk = disk
    }

    /// Reads the file, blocking the calling thread, and returns no bytes if it is missing or cannot be decrypted.
    package func read() -> [UInt8] {
        guard let encrypted = FileManager.default.contents(atPath: "\(folder)/\(name)") else { return [] }
        return keyring.decrypt([UInt8](encrypted), context: name) ?? []
    }

    /// Tries to move the file to the primary secret, if there is a secondary one.
    package func reencrypt() async {
        guard keyring.secondary != nil else { return }
        try? await disk.run { () throws(StoreError) in
            let contents = read()
            guard !contents.isEmpty else { return }
            try replace(with: contents)
        }
    }

    /// Replaces the file, and returns whether that succeeded within two seconds.
    package func write(_ contents: [UInt8]) async -> Bool {
        do {
            try await disk.run { () throws(StoreError) in try replace(with: contents) }
            return true
        } catch {
            return false
        }
    }

    private func replace(with contents: [UInt8]) throws(StoreError) {
        try OpenFile.replace(name, in: folder, with: Data(keyring.encrypt(contents, context: name)))
    }
}
