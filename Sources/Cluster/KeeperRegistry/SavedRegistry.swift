import KeeperConfiguration
package import KeeperStore

/// What a node's last run has left in its `RegistryFile`.
package struct SavedRegistry: Sendable {
    let file: RegistryFile
    let contents: RegistryFile.Contents
    /// See `SavedCallbackKeys`.
    let callbackKeys: [CallbackKeyPair]

    /// Reads the files, blocking the calling thread.
    package init(reading file: RegistryFile) throws(RegistryFile.Unusable) {
        self.file = file
        contents = try file.read()
        callbackKeys = SavedCallbackKeys(in: file.callbackKeys).read()
    }
}
