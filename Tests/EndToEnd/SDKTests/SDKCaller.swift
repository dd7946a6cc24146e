import TestSupport
import WeChatSimulator

/// One of the clients in `Programs`, running against one load balancer.
///
/// It repeats its job until the file `$STOP` exists, never retries, and prints `ok RESULT` or `error REASON` per round.
struct SDKCaller {
    enum Job: String {
        /// Gets a token, calls WeChat with it, and prints it.
        ///
        /// If WeChat rejects the token, reports it and prints the replacement.
        case tokens
        /// Sends "NAME 消息 ROUND" through the gateway.
        case messages
        /// Logs "user" in to a Mini Program and a web page with a client key as the secret, and prints the openid.
        ///
        /// Each round makes four calls, so round robin across three nodes eventually sends each call to each node.
        case logins

        /// The pause between two rounds.
        fileprivate var pauseMilliseconds: Int {
            switch self {
            case .tokens: 500
            case .messages: isLongRun ? 0 : 100
            // All callers share one address, so pause to stay well below the rate limit for keyless calls.
            case .logins: 100
            }
        }
    }

    enum Language {
        case python, php, java, go, node

        /// Returns the command that starts this language's client.
        ///
        /// `buildFolder` contains the compiled clients.
        fileprivate func command(buildFolder: String) -> [String] {
            switch self {
            case .python: [SDKPaths.python, SDKPaths.programs + "/client.py"]
            case .php: ["php", SDKPaths.programs + "/client.php"]
            case .java: ["java", "-XX:TieredStopAtLevel=1", "-cp", buildFolder, "Client"]
            case .go: [buildFolder + "/client"]
            case .node: ["node", SDKPaths.programs + "/client.js"]
            }
        }
    }

    /// A label made up of the language, library and balancer.
    let name: String
    let balancer: Balancer
    let process: ChildProcess

    /// One line per finished round.
    var rounds: [String] {
        let lines = process.output.utf8.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
        return lines.filter { $0.hasPrefix("ok ") || $0.hasPrefix("error ") }
    }

    var errors: [String] { rounds.filter { $0.hasPrefix("error ") } }

    /// The errors other than 502 and 504, which a balancer returns when a node is down.
    var errorsNotFromBalancer: [String] {
        errors.filter { !$0.contains("HTTP 502") && !$0.contains("HTTP 504") }
    }

    /// The messages that the caller reported as sent.
    var confirmedMessages: [String] {
        var messages: [String] = []
        for (number, round) in zip(1..., rounds) where round.hasPrefix("ok") {
            messages.append("\(name) 消息 \(number)")
        }
        return messages
    }

    /// Waits until `goal` rounds have finished, and throws if the program exits first.
    func waitForRound(_ goal: Int) async throws {
        let timeout = Duration.seconds(isLongRun ? 600 : 120)
        try await eventually("\(name) reaches round \(goal)", within: timeout, every: .milliseconds(200)) {
            if let ending = process.terminationStatus {
                throw LabError("\(name) \(ending): \(process.output)")
            }
            return rounds.count >= goal
        }
    }

    /// Compiles the Java and Go clients once, with the classes from the SDK guide, and returns their directory.
    fileprivate static let build = Task {
        let arguments = [SDKPaths.programs + "/build-clients.sh", SDKPaths.programs, SDKPaths.examples]
        try await ProcessResult(running: "bash", arguments, in: SDKPaths.installation, within: .seconds(300)).checked()
        return SDKPaths.installation + "/build"
    }
}

extension Cluster {
    /// Starts each library behind each balancer, and waits for their first round.
    func start(_ job: SDKCaller.Job, with libraries: [SDKCaller.Language: [String]]) async throws -> [SDKCaller] {
        let buildFolder = try await SDKCaller.build.value
        var environment = [
            "KEY": job == .tokens ? plan.key : plan.callerKey,
            "APPID": plan.apps[0].id,
            "CORPID": plan.apps.last?.simulated.corporation ?? "",
            "WECHAT": wechat.url,
            "REDIS": String(redis.port),
            "STOP": sandbox.path + "/stop",
            "PAUSE": String(job.pauseMilliseconds),
            "PYTHONPATH": SDKPaths.examples,
            "PYTHONPYCACHEPREFIX": buildFolder + "/python",
        ]

        var callers: [SDKCaller] = []
        for (language, libraryNames) in libraries {
            for library in libraryNames {
                let command = language.command(buildFolder: buildFolder) + [job.rawValue, library]
                for (balancer, front) in zip(plan.balancers, fronts) {
                    let name = "\(language) \(library) via \(balancer)"
                    environment["NAME"] = name
                    environment["URL"] = front.url
                    // Starting this many runtimes at once must not starve the nodes.
                    let process = try await sandbox.start("nice", ["-n", "5"] + command, environment: environment)
                    callers.append(SDKCaller(name: name, balancer: balancer, process: process))
                }
            }
        }
        try await callers.advance(by: 1)
        return callers
    }

    /// Lets the callers finish their round and exit.
    func stop(_ callers: [SDKCaller]) async throws {
        try sandbox.write("", to: "stop")
        for caller in callers {
            try await caller.process.ended()
        }
    }
}

extension [SDKCaller] {
    /// Waits until every caller has finished `count` more rounds.
    func advance(by count: Int) async throws {
        let goals = map { $0.rounds.count + count }
        for (caller, goal) in zip(self, goals) {
            try await caller.waitForRound(goal)
        }
    }
}
