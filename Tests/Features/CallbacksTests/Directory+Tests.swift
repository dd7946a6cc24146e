import KeeperConfiguration

extension Directory {
    /// Creates a directory with one app, `wx1`, in plain mode.
    /// - Parameter subscribers: Comma-separated YAML mappings.
    convenience init(subscribers: String) throws {
        let yaml = """
            apps:
              - appid: wx1
                secret: { value: the-secret-of-the-app }
                callback: { token: { value: AAAAA }, mode: plain, subscribers: [\(subscribers)] }
            """
        self.init(try Configuration(yaml: yaml))
    }
}
