import ArgumentParser
import Basics
import Drills
import UnixSignals
import WeChatSimulator

struct SimulateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "simulate",
        abstract: "Run the WeChat simulator.",
        discussion: """
            The control API is under /simulator/ (see docs/internals/laboratory.md). It has no authentication, so \
            listen on a loopback address only.
            """
    )

    @Option(help: "The address to listen on, as HOST:PORT.")
    var listen = "127.0.0.1:9100"

    @Option(help: "An app, as APPID:SECRET. Repeat for more apps.")
    var app: [String] = []

    @Option(help: "A WeCom app, as NAME:CORPID:SECRET. Repeat for more apps.")
    var wecomApp: [String] = []

    @Option(help: "The lifetime of tokens and tickets.")
    var lifetime = "7200s"

    @Option(help: "How long a replaced token or ticket remains valid.")
    var overlap = "300s"

    @Option(help: "The round-trip time. A new connection adds one round trip, or two with TLS.")
    var latency = "0ms"

    @Option(
        parsing: .upToNextOption,
        help: ArgumentHelp("Serve HTTPS with these two PEM files.", valueName: "certificate key")
    )
    var tls: [String] = []

    func run() async throws {
        guard let address = HostPort(listen) else {
            throw ValidationError("--listen is \(listen); expected HOST:PORT")
        }
        guard tls.isEmpty || tls.count == 2 else {
            throw ValidationError("--tls takes a certificate and its key")
        }
        let apps = try app.map(parseApp) + wecomApp.map(parseWeComApp)

        let signals = await UnixSignalsSequence(trapping: .sigterm, .sigint)
        try await SimulatorServer.run(
            apps: apps,
            lifetime: parseDuration(lifetime, of: "--lifetime", minimum: .seconds(1)),
            overlap: parseDuration(overlap, of: "--overlap"),
            host: address.host,
            port: address.port,
            latency: parseDuration(latency, of: "--latency"),
            tls: tls.isEmpty ? nil : (certificate: tls[0], key: tls[1])
        ) { wechat in
            printAndFlush("WeChat simulator listening on \(wechat.url)")
            await signals.waitForFirst()
        }
    }

    private func parseApp(_ text: String) throws -> SimulatedApp {
        let parts = try split(text, into: ["APPID", "SECRET"])
        return SimulatedApp(id: parts[0], secret: parts[1])
    }

    private func parseWeComApp(_ text: String) throws -> SimulatedApp {
        let parts = try split(text, into: ["NAME", "CORPID", "SECRET"])
        return SimulatedApp(id: parts[0], secret: parts[2], corporation: parts[1])
    }

    /// Splits at colons.
    ///
    /// The last part is a secret. It may contain colons, and is never included in the error.
    private func split(_ text: String, into names: [String]) throws -> [String] {
        let parts = text.split(separator: ":", maxSplits: names.count - 1).map(String.init)
        guard parts.count == names.count else {
            throw ValidationError("app \(parts.first ?? ""): expected \(names.joined(separator: ":"))")
        }
        return parts
    }

    private func parseDuration(_ text: String, of option: String, minimum: Duration = .zero) throws -> Duration {
        let maximum = Duration.seconds(720 * 3600)
        guard let duration = Duration(text: text), (minimum...maximum).contains(duration) else {
            let expected = "\(minimum.text) to 720h, with a unit such as ms, s, m or h"
            throw ValidationError("\(option) is \(text); expected \(expected)")
        }
        return duration
    }
}
