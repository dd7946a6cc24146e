// swift-tools-version: 6.2
import PackageDescription

/// Settings of every target.
///
/// Warnings are errors only where the environment says so (the test command and CI do), so that a newer compiler's new
/// warning never breaks a user's build.
let settings: [SwiftSetting] =
    [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
        .enableUpcomingFeature("InferIsolatedConformances"),
        .strictMemorySafety(),
    ] + (Context.environment["WXKEEPER_STRICT"] == nil ? [] : [.treatAllWarnings(as: .error)])

/// Settings of what only computes: the strict build has it optimised, or a world would take twenty times as long.
let computing =
    settings
    + (Context.environment["WXKEEPER_STRICT"] == nil ? [] : [.unsafeFlags(["-O"], .when(configuration: .debug))])

func room(
    _ name: String, _ dependencies: [Target.Dependency] = [], embedding: String? = nil,
    settings: [SwiftSetting] = settings
) -> Target {
    .target(
        name: name, dependencies: dependencies, resources: embedding.map { [.embedInCode($0)] } ?? [],
        swiftSettings: settings)
}

/// How the program is linked: `deploy/package.sh` says it in the environment, so that nothing is compiled anew for that.
let linking: [LinkerSetting] =
    Context.environment["WXKEEPER_LINKING"].map { flags in
        [.unsafeFlags(flags.split(separator: " ").map(String.init))]
    } ?? []

func command(
    _ name: String, _ dependencies: [Target.Dependency], linking: [LinkerSetting] = [],
    plugins: [Target.PluginUsage] = []
) -> Target {
    .executableTarget(
        name: name, dependencies: dependencies, swiftSettings: settings, linkerSettings: linking, plugins: plugins)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], leaving programs: [String] = []) -> Target {
    .testTarget(name: name, dependencies: dependencies, exclude: programs, swiftSettings: settings)
}

extension Target.Dependency {
    static let argumentParser: Self = .product(name: "ArgumentParser", package: "swift-argument-parser")
    static let crypto: Self = .product(name: "Crypto", package: "swift-crypto")
    static let hummingbird: Self = .product(name: "Hummingbird", package: "hummingbird")
    static let hummingbirdTesting: Self = .product(name: "HummingbirdTesting", package: "hummingbird")
    static let lifecycle: Self = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
    static let logging: Self = .product(name: "Logging", package: "swift-log")
    static let mustache: Self = .product(name: "Mustache", package: "swift-mustache")
    static let nioCore: Self = .product(name: "NIOCore", package: "swift-nio")
    static let nioEmbedded: Self = .product(name: "NIOEmbedded", package: "swift-nio")
    static let nioHTTP1: Self = .product(name: "NIOHTTP1", package: "swift-nio")
    static let nioPosix: Self = .product(name: "NIOPosix", package: "swift-nio")
    static let nioSSL: Self = .product(name: "NIOSSL", package: "swift-nio-ssl")
    static let subprocess: Self = .product(name: "Subprocess", package: "swift-subprocess")
    static let unixSignals: Self = .product(name: "UnixSignals", package: "swift-service-lifecycle")
    static let yams: Self = .product(name: "Yams", package: "Yams")
}

let package = Package(
    name: "wxkeeper",
    platforms: [.macOS(.v15)],
    products: [
        .executable(name: "wxkeeper", targets: ["wxkeeper"]),
        .executable(name: "cluster-simulation", targets: ["cluster-simulation"]),
        .executable(name: "cluster-benchmark", targets: ["cluster-benchmark"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-crypto", from: "4.5.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
        .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1"),
        .package(url: "https://github.com/hummingbird-project/swift-mustache", from: "2.1.1"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2", traits: []),
    ],
    targets: [
        // C libraries.
        .systemLibrary(name: "CHiredis", providers: [.apt(["libhiredis-dev"])]),
        .systemLibrary(name: "CCurl", providers: [.apt(["libcurl4-openssl-dev"])]),
        .systemLibrary(name: "CMemory"),
        .systemLibrary(name: "CNotify"),
        .systemLibrary(name: "CScheduling"),
        .systemLibrary(name: "CTerminal"),

        // The core, and small libraries.
        room("KeeperCore", settings: computing),
        room("HostNames"),
        room("CurlClient", ["CCurl", "HostNames"]),
        room("JSONReading"),

        // The shell around the core.
        room("KeeperNode", ["KeeperCore", "KeeperHTTP", "RedisStore", "WeChatAPI", .lifecycle, .logging, .nioCore]),
        room(
            "KeeperHTTP",
            [
                "KeeperCore", "CurlClient", "JSONReading", .hummingbird, .crypto, .logging, .mustache,
                .nioSSL,
            ],
            embedding: "openapi.yaml"),
        room(
            "RedisStore",
            ["KeeperCore", "CHiredis", "CScheduling", "HostNames", .crypto, .logging, .nioCore, .nioPosix, .nioSSL],
            embedding: "scripts.lua"),
        room("WeChatAPI", ["KeeperCore", "CurlClient", "JSONReading"]),

        // Configuration.
        room("KeeperConfiguration", ["KeeperHTTP", "KeeperCore", "CurlClient", "RedisStore", .yams]),

        // The program.
        command(
            "wxkeeper",
            [
                "KeeperConfiguration", "KeeperCore", "KeeperNode", "KeeperHTTP",
                "RedisStore", "WeChatAPI", "CurlClient", "CMemory", "CNotify", "CTerminal", "ClusterDrill",
                "ClusterObservation", "LocalCluster", "WeChatSimulator", .argumentParser, .lifecycle, .logging,
                .nioCore, .nioPosix, .subprocess, .unixSignals,
            ],
            linking: linking, plugins: ["CommitPlugin"]),
        .plugin(name: "CommitPlugin", capability: .buildTool(), path: "deploy/commit"),

        // The laboratory.
        room("WeChatSimulator", ["JSONReading", .hummingbird, .logging]),
        room("ClusterObservation", ["JSONReading", .nioCore, .nioHTTP1, .nioPosix, .nioSSL]),
        room(
            "LocalCluster",
            [
                "ClusterObservation", "JSONReading", "WeChatSimulator", .logging, .nioCore, .nioPosix, .subprocess,
            ]),
        room("ClusterDrill", ["LocalCluster", "ClusterObservation", "WeChatSimulator", .mustache, .subprocess]),
        room("ClusterSimulation", ["KeeperCore"], settings: computing),
        command("cluster-simulation", ["ClusterSimulation", "KeeperCore", .argumentParser]),
        command(
            "cluster-benchmark",
            [
                "ClusterObservation", "JSONReading", "LocalCluster", "RedisStore", "WeChatSimulator", .argumentParser,
                .hummingbird, .logging, .nioCore, .nioHTTP1, .nioPosix, .subprocess,
            ]),

        // Tests, one target a room, and what several of them share.
        .target(
            name: "KeeperTestKit",
            dependencies: [
                "LocalCluster", "ClusterObservation", "KeeperCore", .logging, .subprocess,
            ],
            path: "Tests/KeeperTestKit", swiftSettings: settings),
        tests("KeeperCoreTests", ["KeeperCore", "ClusterSimulation"]),
        tests(
            "RedisStoreTests",
            [
                "RedisStore", "KeeperCore", "KeeperTestKit", "ClusterObservation", "LocalCluster", .logging, .nioCore,
                .nioPosix,
            ]),
        tests("JSONReadingTests", ["JSONReading"]),
        tests("HostNamesTests", ["HostNames"]),
        tests("CurlClientTests", ["CurlClient", "LocalCluster", "ClusterObservation", .nioCore, .nioPosix]),
        tests(
            "KeeperNodeTests",
            [
                "KeeperNode", "KeeperCore", "KeeperHTTP", "RedisStore", "WeChatAPI", "CurlClient", "WeChatSimulator",
                "KeeperTestKit", "ClusterObservation", .lifecycle, .logging, .nioCore,
            ]),
        tests(
            "KeeperHTTPTests",
            [
                "KeeperHTTP", "KeeperCore", "CurlClient", "ClusterObservation", "LocalCluster",
                "KeeperTestKit",
                .hummingbird, .hummingbirdTesting, .lifecycle, .logging, .nioCore, .nioPosix,
            ]),
        tests("WeChatAPITests", ["WeChatAPI", "KeeperCore", "CurlClient", .nioCore, .nioPosix]),
        tests(
            "WxkeeperTests",
            [
                "wxkeeper", "KeeperConfiguration", "ClusterDrill", "ClusterObservation", "LocalCluster", "KeeperHTTP",
                "KeeperTestKit", "KeeperNode", "KeeperCore", "RedisStore", "WeChatAPI", "WeChatSimulator",
                .argumentParser, .logging, .nioCore, .nioPosix, .subprocess,
            ]),
        tests(
            "KeeperConfigurationTests",
            ["KeeperConfiguration", "KeeperHTTP", "KeeperCore", "KeeperTestKit", "LocalCluster", "RedisStore"]),
        tests(
            "WeChatSimulatorTests",
            ["WeChatSimulator", "ClusterObservation", .lifecycle, .logging, .nioCore, .nioPosix]),
        tests("ClusterObservationTests", ["ClusterObservation"]),
        tests("ClusterDrillTests", ["ClusterDrill", "ClusterObservation"]),
        tests("LocalClusterTests", ["LocalCluster", "ClusterObservation", .nioCore, .nioPosix]),
        tests(
            "ClusterTests",
            [
                "LocalCluster", "ClusterObservation", "KeeperCore", "WeChatSimulator", .crypto, .hummingbird, .logging,
                .subprocess, .yams,
            ]),
        tests(
            "SDKTests", ["LocalCluster", "ClusterObservation", "WeChatSimulator", .subprocess], leaving: ["Programs"]),
        tests("ClusterSimulationTests", ["ClusterSimulation", "KeeperCore"]),
        tests(
            "CorpusTests",
            [
                "KeeperConfiguration", "KeeperCore", "KeeperHTTP", "RedisStore", "WeChatAPI", .hummingbird, .logging,
                .nioCore, .nioEmbedded,
            ], leaving: ["Corpus"]),
        tests("TidyTests", ["LocalCluster"]),
    ]
)
