import KeeperConfiguration

extension Directory {
    /// Has one app, `wx1`, in plain mode.
    /// - Parameter subscribers: YAML mappings, with commas between them.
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
