import FoundationEssentials
import TestSupport
import WeChatSimulator

let appid = "wx0123456789abcdef"
let appSecret = "0123456789abcdef-simulated-secret"
let clientKey = "a-client-key-for-the-command-tests"

let clientSection = "clients: [{ id: ops, key: { value: \(clientKey) }, apps: all, can: [read, operate] }]\n"
let observerSection = "clients: [{ id: ops, key: { value: \(clientKey) }, apps: all, can: [observe] }]\n"

func clusterSection(_ redis: RedisServer, secret: String = "the-secret-of-this-cluster") -> String {
    "cluster: { name: prod, redis: '\(redis.url)', secret: { value: \(secret) } }\n"
}

/// A test environment with a fresh home directory, a free port and a simulated WeChat that has one app.
struct Machine {
    let sandbox: Sandbox
    let wechat: SimulatorServer
    let port: Int
    /// The folder of the `wxkeeper` under test, which `WXKEEPER_PROGRAM` can change.
    let programFolder: String

    static func with(_ body: (Machine) async throws -> Void) async throws {
        let folder = URL(filePath: try Program.find("wxkeeper")).deletingLastPathComponent().path
        try await SimulatorServer.run(apps: [SimulatedApp(id: appid, secret: appSecret)]) { wechat in
            try await Sandbox.with { sandbox in
                try await body(Machine(sandbox: sandbox, wechat: wechat, port: sandbox.port(), programFolder: folder))
            }
        }
    }

    var address: String { "127.0.0.1:\(port)" }

    /// The environment of every command, whose `PATH` includes `Tests/Programs`.
    var environment: [String: String] {
        [
            "HOME": sandbox.path,
            "PATH": "\(programFolder):\(Program.searchPath):\(TestProgram.folder)",
            "WXKEEPER_WECHAT_BASE_URL": wechat.url,
            "WXKEEPER_URL": "http://\(address)",
        ]
    }

    /// Runs a shell command in the home directory.
    @discardableResult
    func run(_ command: String) async throws -> ProcessResult {
        try await ProcessResult(running: "sh", ["-c", command], environment: environment, in: sandbox.path)
    }

    /// Repeats a shell command until its output contains `text`.
    func waitUntil(_ command: String, prints text: String) async throws {
        var output = ""
        try await eventually("`\(command)` prints \"\(text)\", and not:\n\(output)", every: .milliseconds(500)) {
            output = try await run(command).output
            return output.contains(text)
        }
    }

    /// Starts a shell command in the home directory.
    ///
    /// The command may begin with variable assignments.
    @discardableResult
    func start(_ command: String = "wxkeeper serve --config a.yaml") async throws -> ChildProcess {
        try await sandbox.start("sh", ["-c", "cd && exec env \(command)"], environment: environment)
    }

    /// Starts a node and waits until it has its tokens.
    @discardableResult
    func serve(_ command: String = "wxkeeper serve --config a.yaml", on port: Int? = nil) async throws -> ChildProcess {
        let node = try await start(command)
        try await node.waitUntil("the node is ready") {
            let health = try await run("curl -sf http://127.0.0.1:\(port ?? self.port)/health")
            return health.output.contains(#""unhealthy":0"#)
        }
        return node
    }

    /// Stops a node, and waits until it has exited.
    func stop(_ node: ChildProcess) async throws {
        node.send(.terminate)
        _ = try await node.ended()
    }

    /// Writes `a.yaml`, adding `app` to the app's settings and appending `more` at line 4.
    func configure(app: String = "", drain: String = "0s", _ more: String = "") throws {
        let yaml = """
            node: { id: a, listen: "\(address)", drain: \(drain) }
            apps:
              - { appid: \(appid), name: 商城, secret: { value: \(appSecret) }, \(app) }
            \(more)
            """
        try sandbox.write(yaml, to: "a.yaml")
    }

    /// Simulates a hung disk with a named pipe whose writer never writes.
    func makeBlockingPipe(_ name: String) async throws {
        let writer = try await start("sh -c 'mkfifo \(name) && exec 3<>\(name) && echo holding && exec sleep 600'")
        try await writer.waitFor("holding")
    }
}
