import Testing

/// Checks the deployment files that CI cannot run.
///
/// `deploy/dev/package-test.sh` runs the unit under systemd, but needs root.
struct DeploymentTests {
    @Test func `the systemd unit can bind port 80`() throws {
        let unit = try Repository.text(of: "deploy/systemd/wxkeeper.service")

        #expect(try unit.captures(of: "^AmbientCapabilities=(.*)") == ["CAP_NET_BIND_SERVICE"])
        #expect(try unit.captures(of: "^CapabilityBoundingSet=(.*)") == ["CAP_NET_BIND_SERVICE"])
        // Each of these would make the capability useless.
        #expect(try unit.captures(of: "^(PrivateUsers|PrivateNetwork|SocketBindDeny)=").isEmpty)
    }

    @Test func `the Kubernetes files route to the public port`() throws {
        let configured = try captures(of: #"public: 0.0.0.0:(\d+)"#, inManifest: "wxkeeper")
        try #require(configured.count == 1)

        #expect(try captures(of: #"name: public, containerPort: (\d+)"#, inManifest: "statefulset") == configured)
        #expect(try captures(of: #"targetPort: (\w+)"#, inManifest: "service").contains("public"))
        #expect(try captures(of: #"port: (\w+)"#, inManifest: "network").contains("public"))
    }

    @Test func `no Compose volume has a name that would be read as a Windows drive`() throws {
        let names = try Repository.text(of: "deploy/compose.yaml").captures(of: #""([\w-]+):/var/lib/wxkeeper"#)

        #expect(names.count == 3)
        #expect(names.allSatisfy { $0.count > 1 })
    }

    private func captures(of pattern: String, inManifest name: String) throws -> [String] {
        try Repository.text(of: "deploy/kubernetes/\(name).yaml").captures(of: pattern)
    }
}
