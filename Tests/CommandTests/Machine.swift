import TestSupport
import WeChatSimulator

let appid = "wx0123456789abcdef"
let appSecret = "0123456789abcdef-simulated-secret"
let clientKey = "a-client-key-for-the-command-tests"

/// A fresh home folder, a free port and a simulated WeChat with one app.
struct Machine {
    let sandbox: Sandbox
    let wechat: SimulatorServer
    let port: Int

    static func with(_ body: (Machine) async throws -> Void) async throws {
        try await SimulatorServer.run(apps: [SimulatedApp(id: appid, secret: appSecret)]) { wechat in
            try await Sandbox.with { try await body(Machine(sandbox: $0, wechat: wechat, port: $0.port())) }
        }
    }

    var address: String { "127.0.0.1:\(port)" }

    var environment: [String: String] {
        ["HOME": sandbox.path, "WXKEEPER_WECHAT_BASE_URL": wechat.url, "WXKEEPER_URL": "http://\(address)"]
    }

    /// Runs a shell command in the home folder.
    @discardableResult
    func run(_ command: String) async throws -> Finished {
        try await Finished(running: "sh", ["-c", command], environment: environment, in: sandbox.path)
    }

    /// Starts a shell command in the home folder; it may begin with variables.
    @discardableResult
    func start(_ command: String = "wxkeeper serve --config a.yaml") async throws -> Child {
        try await sandbox.start("sh", ["-c", "cd && exec env \(command)"], environment: environment)
    }

    /// Starts a node and waits until it has its tokens.
    @discardableResult
    func serve(_ command: String = "wxkeeper serve --config a.yaml", on port: Int? = nil) async throws -> Child {
        let node = try await start(command)
        try await node.waitUntil("the node is ready") {
            let health = try await run("curl -sf http://127.0.0.1:\(port ?? self.port)/health")
            return health.output.contains(#""ill":0"#)
        }
        return node
    }

    /// Writes `a.yaml`, with additions to the app and to the file.
    func configure(app: String = "", drain: String = "0s", _ more: String = "") throws {
        let yaml = """
            node: { id: a, listen: "\(address)", drain: \(drain) }
            apps:
              - { appid: \(appid), name: 商城, secret: { value: \(appSecret) }, \(app) }
            \(more)
            """
        try sandbox.write(yaml, to: "a.yaml")
    }

    /// Compiles C statements into `early.so`, which runs them before `main` when it is preloaded.
    func compileEarly(_ statements: String) async throws {
        let headers = ["errno", "signal", "unistd", "linux/filter", "linux/seccomp", "sys/prctl", "sys/syscall"]
        let includes = headers.map { "#include <\($0).h>\n" }.joined()
        try sandbox.write(includes + "__attribute__((constructor)) void early(void) { \(statements) }", to: "early.c")
        try await run("clang -shared -fPIC -o early.so early.c").checked()
    }
}

func clusterSection(_ redis: RedisServer, secret: String = "the-secret-of-this-cluster") -> String {
    "cluster: { name: prod, redis: '\(redis.url)', secret: { value: \(secret) } }\n"
}

let clientSection = "clients: [{ id: ops, key: { value: \(clientKey) }, apps: all, can: [read, operate] }]\n"

/// Whether this user may create the namespaces in which a process is PID 1.
func canUnshare() async -> Bool { (try? await Finished(running: "unshare", ["-Urpf", "true"]).checked()) != nil }
