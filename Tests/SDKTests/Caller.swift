import KeeperMessages
import TestSupport
import WeChatSimulator

/// One of the clients in `Programs`, running against one load balancer.
///
/// Each repeats its job until the file `$STOP` exists, never retries, and prints `ok RESULT` or `error REASON` per round.
struct Caller {
    enum Job: String {
        /// Gets a token, tries it at WeChat, reports it if it is refused, and prints the one it ends up with.
        case tokens
        /// Sends "NAME 消息 ROUND" through the gateway.
        case messages
        /// Logs "user" in to a Mini Program and to a web page, with a key for a secret, and prints the openid.
        ///
        /// That takes four calls, so a lone caller meets each of three nodes with each of them.
        case logins
    }

    enum Language { case python, php, java, go, node }

    let name: String
    let process: Child

    /// One line per finished round.
    var rounds: [String] {
        process.output.utf8.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
            .filter { $0.hasPrefix("ok ") || $0.hasPrefix("error ") }
    }

    var errors: [String] { rounds.filter { $0.hasPrefix("error ") } }

    /// Compiles the Java and Go clients once, with the classes from the SDK guide, and returns their folder.
    fileprivate static let build = Task {
        let script = """
            mkdir -p build/keeper && cd build
            javac --release 8 -d . "$1/Keeper.java"
            javac -encoding UTF-8 -d . "$0/Client.java"
            cp "$0/client.go" . && cp "$1/keeper.go" keeper
            printf 'module client\\ngo 1.19\\n' > go.mod
            HOME="$PWD" GOPROXY=off go build -buildvcs=false
            """
        try await Finished(running: "sh", ["-ec", script, programs, examples], in: sdks ?? "", within: .seconds(300))
            .checked()
        return "\(sdks ?? "")/build"
    }
}

extension Cluster {
    /// Starts each library behind each balancer, and waits for their first round.
    func start(_ job: Caller.Job, with libraries: [Caller.Language: [String]]) async throws -> [Caller] {
        let build = try await Caller.build.value
        var environment = [
            "KEY": job == .tokens ? plan.key : plan.callerKey, "APPID": plan.apps[0].id, "WECHAT": wechat.url,
            "CORPID": plan.apps.last?.simulated.corporation ?? "", "REDIS": "\(redis.port)",
            "STOP": sandbox.path + "/stop", "PAUSE": job == .tokens ? "500" : isLongRun ? "0" : "100",
            "PYTHONPATH": examples, "PYTHONPYCACHEPREFIX": build + "/python",
        ]
        var callers: [Caller] = []
        for (language, names) in libraries {
            let (program, arguments): (String, [String]) =
                switch language {
                case .python: (python, [programs + "/client.py"])
                case .php: ("php", [programs + "/client.php"])
                case .java: ("java", ["-XX:TieredStopAtLevel=1", "-cp", build, "Client"])
                case .go: (build + "/client", [])
                case .node: ("node", [programs + "/client.js"])
                }
            for library in names {
                for (balancer, front) in zip(plan.balancers, fronts) {
                    let name = "\(language) \(library) via \(balancer)"
                    (environment["NAME"], environment["URL"]) = (name, front.url)
                    // Starting this many runtimes at once must not starve the nodes.
                    let command = ["-n", "5", program] + arguments + [job.rawValue, library]
                    callers.append(
                        Caller(name: name, process: try await sandbox.start("nice", command, environment: environment))
                    )
                }
            }
        }
        try await callers.advance(by: 1)
        return callers
    }

    /// Lets the callers finish their round and exit.
    func stop(_ callers: [Caller]) async throws {
        try sandbox.write("", to: "stop")
        for caller in callers { _ = try await caller.process.ended() }
    }
}

extension [Caller] {
    /// Waits until every caller has finished that many more rounds.
    func advance(by count: Int) async throws {
        for (caller, goal) in map({ ($0, $0.rounds.count + count) }) {
            try await eventually(
                "\(caller.name) reaches round \(goal)",
                within: .seconds(isLongRun ? 600 : 120),
                every: .milliseconds(200)
            ) {
                if let ending = caller.process.ending {
                    throw LabError("\(caller.name) \(ending): \(caller.process.output)")
                }
                return caller.rounds.count >= goal
            }
        }
    }
}
