import KeeperConfiguration
package import KeeperStore

/// What a node's last run has left in its `RegistryFile`.
package struct SavedRegistry: Sendable {
    let copy: RegistryFile
    let contents: RegistryFile.Contents
    /// See `SavedCallbackKeys`.
    let callbackKeys: [CallbackKeyPair]

    /// Reads the files, blocking the calling thread.
    package init(reading copy: RegistryFile) throws(RegistryFile.Unusable) {
        self.copy = copy
        contents = try copy.read()
        callbackKeys = SavedCallbackKeys(in: copy.callbackKeys).read()
    }
}
