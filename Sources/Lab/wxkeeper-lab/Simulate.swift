import ArgumentParser
import Basics
import Glibc
import UnixSignals
import WeChatSimulator

struct Simulate: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Run a simulated WeChat.",
        discussion: "Control it under /simulator/ (see docs/drill.md). It has no authentication: keep it on loopback."
    )

    @Option(help: "The address to listen on, as HOST:PORT.")
    var listen = "127.0.0.1:9100"

    @Option(help: "An app, as APPID:SECRET. Repeat for more apps.")
    var app: [String] = []

    @Option(help: "A WeCom app, as NAME:CORPID:SECRET. Repeat for more apps.")
    var wecomApp: [String] = []

    @Option(help: "How long tokens and tickets live.")
    var lifetime = "7200s"

    @Option(help: "How long a replaced token or ticket stays usable.")
    var overlap = "300s"

    @Option(help: "The round-trip time. A new connection costs one more, or two with TLS.")
    var latency = "0ms"

    @Option(
        parsing: .upToNextOption,
        help: .init("Serve HTTPS with these two PEM files.", valueName: "certificate key")
    )
    var tls: [String] = []

    func run() async throws {
        guard let address = HostPort(listen) else { throw ValidationError("--listen is \(listen); expected HOST:PORT") }
        guard tls.isEmpty || tls.count == 2 else { throw ValidationError("--tls takes a certificate and its key") }
        let apps =
            try app.map { try parse($0, as: "APPID:SECRET") } + wecomApp.map { try parse($0, as: "NAME:CORPID:SECRET") }
        let signals = await UnixSignalsSequence(trapping: .sigterm, .sigint)
        try await SimulatorServer.run(
            apps: apps,
            lifetime: duration(lifetime, of: "--lifetime", from: .seconds(1)),
            overlap: duration(overlap, of: "--overlap"),
            host: address.host,
            port: address.port,
            latency: duration(latency, of: "--latency"),
            tls: tls.isEmpty ? nil : (tls[0], tls[1])
        ) { wechat in
            print("WeChat is simulated at \(wechat.url)")
            fflush(nil)
            for await _ in signals { break }
        }
    }

    private func parse(_ app: String, as form: String) throws -> SimulatedApp {
        let colons = form.count { $0 == ":" }
        let parts = app.split(separator: ":", maxSplits: colons).map(String.init)
        guard parts.count > colons else { throw ValidationError("app \(parts.first ?? ""): expected \(form)") }
        return SimulatedApp(id: parts[0], secret: parts[colons], corporation: colons == 2 ? parts[1] : nil)
    }

    private func duration(_ text: String, of option: String, from least: Duration = .zero) throws -> Duration {
        if let duration = Duration(text: text), (least ... .seconds(720 * 3600)).contains(duration) { return duration }
        throw ValidationError("\(option) is \(text); expected \(least.text) to 720h, with a unit such as ms, s, m or h")
    }
}
