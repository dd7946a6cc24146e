// swift-tools-version: 6.2
import PackageDescription

/// The compiler settings of every target.
var settings: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .enableUpcomingFeature("InferIsolatedConformances"),
    .strictMemorySafety(),
]

// `deploy/test.sh --all` sets this variable. It is off by default, so that a newer compiler's new warning never
// breaks a user's build.
if Context.environment["WXKEEPER_STRICT"] != nil {
    settings.append(.treatAllWarnings(as: .error))
}

// `make fuzz` sets this variable. Only our own modules are instrumented, so the dependencies are not built again.
let isFuzzing = Context.environment["WXKEEPER_FUZZ"] != nil
if isFuzzing {
    settings += [.unsafeFlags(["-sanitize=fuzzer"]), .define("FUZZING"), .enableExperimentalFeature("Extern")]
}

// `make coverage` sets this variable. The LLVM options let processes count in a shared, memory-mapped file.
let isMeasuringCoverage = Context.environment["WXKEEPER_COVERAGE"] != nil
if isMeasuringCoverage {
    settings += [
        .unsafeFlags(["-profile-generate", "-profile-coverage-mapping"]),
        .unsafeFlags(["-Xllvm", "-runtime-counter-relocation", "-Xllvm", "-instrprof-atomic-counter-update-all"]),
    ]
}

/// The settings of the modules that run inside the simulation.
///
/// Its tests simulate days of cluster time, which takes minutes without optimization. Remove `-O` to use a debugger.
let optimizedSettings = settings + [.unsafeFlags(["-O"], .when(configuration: .debug))]

extension Target.Dependency {
    static let argumentParser: Self = .product(name: "ArgumentParser", package: "swift-argument-parser")
    static let grdb: Self = .product(name: "GRDB", package: "GRDB.swift")
    static let httpTypes: Self = .product(name: "HTTPTypes", package: "swift-http-types")
    static let hummingbird: Self = .product(name: "Hummingbird", package: "hummingbird")
    static let hummingbirdCore: Self = .product(name: "HummingbirdCore", package: "hummingbird")
    static let logging: Self = .product(name: "Logging", package: "swift-log")
    static let nioCore: Self = .product(name: "NIOCore", package: "swift-nio")
    static let nioEmbedded: Self = .product(name: "NIOEmbedded", package: "swift-nio")
    static let nioExtras: Self = .product(name: "NIOExtras", package: "swift-nio-extras")
    static let nioHTTP1: Self = .product(name: "NIOHTTP1", package: "swift-nio")
    static let nioHTTPTypes: Self = .product(name: "NIOHTTPTypes", package: "swift-nio-extras")
    static let nioHTTPTypesHTTP1: Self = .product(name: "NIOHTTPTypesHTTP1", package: "swift-nio-extras")
    static let nioPosix: Self = .product(name: "NIOPosix", package: "swift-nio")
    static let nioSSL: Self = .product(name: "NIOSSL", package: "swift-nio-ssl")
    static let nioTLS: Self = .product(name: "NIOTLS", package: "swift-nio")
    static let serviceLifecycle: Self = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
    static let subprocess: Self = .product(name: "Subprocess", package: "swift-subprocess")
    static let systemPackage: Self = .product(name: "SystemPackage", package: "swift-system")
    static let unixSignals: Self = .product(name: "UnixSignals", package: "swift-service-lifecycle")
}

let package = Package(
    name: "wxkeeper",
    products: [
        .executable(name: "wxkeeper", targets: ["wxkeeper"]),
        .executable(name: "wxkeeper-lab", targets: ["wxkeeper-lab"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-http-types", from: "1.8.0", traits: []),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-extras", from: "1.35.2"),
        // TLSClientContext calls `_makeSSLClientHandler`, and underscored API may change in a minor release.
        .package(url: "https://github.com/apple/swift-nio-ssl", .upToNextMinor(from: "2.37.6")),
        .package(url: "https://github.com/apple/swift-system", from: "1.8.1"),
        .package(url: "https://github.com/groue/GRDB.swift", from: "7.10.0"),
        .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2", traits: []),
    ],
    // Each target lists exactly what it imports, and imports only targets that come before it.
    targets: [
        // Libraries, which know nothing of WeChat or tokens.
        .systemLibrary(name: "CCrypto", path: "Sources/Libraries/CCrypto", providers: [.apt(["libssl-dev"])]),
        .systemLibrary(name: "CCurl", path: "Sources/Libraries/CCurl", providers: [.apt(["libcurl4-openssl-dev"])]),
        .systemLibrary(name: "CExpat", path: "Sources/Libraries/CExpat", providers: [.apt(["libexpat1-dev"])]),
        .systemLibrary(name: "CHiredis", path: "Sources/Libraries/CHiredis", providers: [.apt(["libhiredis-dev"])]),
        .systemLibrary(name: "CLibYAML", path: "Sources/Libraries/CLibYAML", providers: [.apt(["libyaml-dev"])]),
        .systemLibrary(name: "CLinux", path: "Sources/Libraries/CLinux"),
        .target(
            name: "Basics",
            dependencies: ["CCrypto"],
            path: "Sources/Libraries/Basics",
            swiftSettings: optimizedSettings
        ),
        .target(
            name: "Certificates",
            dependencies: ["Basics", "CCrypto", .nioCore, .nioSSL],
            path: "Sources/Libraries/Certificates",
            swiftSettings: settings
        ),
        .target(
            name: "CurlClient",
            dependencies: ["Basics", "CCurl"],
            path: "Sources/Libraries/CurlClient",
            swiftSettings: settings
        ),
        .target(
            name: "Threads",
            dependencies: ["CLinux", .nioCore, .nioPosix],
            path: "Sources/Libraries/Threads",
            swiftSettings: settings
        ),
        .target(
            name: "RedisClient",
            dependencies: ["Basics", "Certificates", "CHiredis", "Threads", .nioCore, .nioPosix, .nioSSL],
            path: "Sources/Libraries/RedisClient",
            swiftSettings: settings
        ),

        // The core, which decides about the lease and the tokens, and has the plain values that all other modules use.
        .target(
            name: "KeeperCore",
            dependencies: ["Basics"],
            path: "Sources/Cluster/KeeperCore",
            swiftSettings: optimizedSettings
        ),

        // The platform, which the cluster and the features share.
        .target(
            name: "Localization",
            dependencies: ["Basics", "KeeperCore", .logging],
            path: "Sources/Platform/Localization",
            swiftSettings: settings
        ),
        .target(
            name: "KeeperConfiguration",
            dependencies: [
                "Basics", "Certificates", "CLibYAML", "KeeperCore", "Localization", "RedisClient", .logging,
                .systemPackage,
            ],
            path: "Sources/Platform/KeeperConfiguration",
            swiftSettings: settings
        ),
        .target(
            name: "Storage",
            dependencies: [
                "Basics", "Certificates", "KeeperCore", "Localization", "RedisClient", "Threads", .grdb, .nioCore,
                .nioPosix, .systemPackage,
            ],
            path: "Sources/Platform/Storage",
            resources: [.embedInCode("Redis/sweep.lua")],
            swiftSettings: settings
        ),
        .target(
            name: "WeChatAPI",
            dependencies: ["Basics", "CurlClient", "KeeperConfiguration", "KeeperCore", "Localization", "Storage"],
            path: "Sources/Platform/WeChatAPI",
            swiftSettings: settings
        ),
        .target(
            name: "Alarms",
            dependencies: [
                "Basics", "CurlClient", "KeeperConfiguration", "KeeperCore", "Localization", "Threads", .logging,
            ],
            path: "Sources/Platform/Alarms",
            swiftSettings: settings
        ),
        .target(
            name: "HTTPServer",
            dependencies: [
                "Alarms", "Basics", "Certificates", "KeeperConfiguration", "KeeperCore", "Localization", "Storage",
                "Threads", .httpTypes, .hummingbird, .hummingbirdCore, .logging, .nioCore, .nioEmbedded, .nioExtras,
                .nioHTTP1, .nioHTTPTypes, .nioHTTPTypesHTTP1, .nioPosix, .nioSSL, .nioTLS, .serviceLifecycle,
            ],
            path: "Sources/Platform/HTTPServer",
            swiftSettings: settings
        ),

        // The rest of the token cluster.
        .target(
            name: "KeeperStore",
            dependencies: [
                "Basics", "Certificates", "KeeperCore", "Localization", "RedisClient", "Storage", "Threads", .logging,
                .nioCore,
            ],
            path: "Sources/Cluster/KeeperStore",
            resources: [.embedInCode("Redis/scripts.lua")],
            swiftSettings: settings
        ),
        .target(
            name: "KeeperRegistry",
            dependencies: [
                "Alarms", "Basics", "KeeperConfiguration", "KeeperCore", "KeeperStore", "Localization", "Storage",
                "Threads",
            ],
            path: "Sources/Cluster/KeeperRegistry",
            swiftSettings: settings
        ),
        .target(
            name: "KeeperNode",
            dependencies: [
                "Alarms", "Basics", "CurlClient", "KeeperConfiguration", "KeeperCore", "KeeperRegistry", "KeeperStore",
                "Localization", "Storage", "Threads", "WeChatAPI", .logging, .nioCore,
            ],
            path: "Sources/Cluster/KeeperNode",
            swiftSettings: settings
        ),
        .target(
            name: "TokenAPI",
            dependencies: [
                "Alarms", "Basics", "HTTPServer", "KeeperConfiguration", "KeeperCore", "KeeperNode", "Localization",
                "Storage", "WeChatAPI", .httpTypes, .hummingbird, .hummingbirdCore, .logging,
            ],
            path: "Sources/Cluster/TokenAPI",
            swiftSettings: settings
        ),

        // The optional features.
        .target(
            name: "CallLog",
            dependencies: [
                "Alarms", "Basics", "HTTPServer", "KeeperConfiguration", "KeeperCore", "KeeperNode", "Localization",
                "RedisClient", "Storage", "Threads", .grdb, .httpTypes, .hummingbirdCore, .logging, .serviceLifecycle,
            ],
            path: "Sources/Features/CallLog",
            resources: [.embedInCode("Storage/traffic.lua")],
            swiftSettings: settings
        ),
        .target(
            name: "Gateway",
            dependencies: [
                "Alarms", "Basics", "CallLog", "CurlClient", "HTTPServer", "KeeperConfiguration", "KeeperCore",
                "KeeperNode", "Localization", "Storage", "TokenAPI", "WeChatAPI", .httpTypes, .hummingbirdCore,
                .logging, .nioCore, .nioPosix,
            ],
            path: "Sources/Features/Gateway",
            swiftSettings: settings
        ),
        .target(
            name: "Callbacks",
            dependencies: [
                "Alarms", "Basics", "CExpat", "CurlClient", "HTTPServer", "KeeperConfiguration", "KeeperCore",
                "KeeperNode", "Localization", "RedisClient", "Storage", "Threads", .grdb, .httpTypes, .hummingbird,
                .hummingbirdCore, .logging, .serviceLifecycle,
            ],
            path: "Sources/Features/Callbacks",
            resources: [.embedInCode("Storage/queue.lua")],
            swiftSettings: settings
        ),
        .target(
            name: "Admin",
            dependencies: [
                "Basics", "CallLog", "HTTPServer", "KeeperConfiguration", "KeeperCore", "KeeperNode", "KeeperRegistry",
                "Localization", "Storage", "WeChatAPI", .httpTypes, .hummingbird,
            ],
            path: "Sources/Features/Admin",
            swiftSettings: settings
        ),
        .target(
            name: "Console",
            dependencies: [
                "Basics", "HTTPServer", "KeeperConfiguration", "KeeperCore", "KeeperNode", "KeeperRegistry",
                "Localization", "Storage", "TokenAPI", "WeChatAPI", .httpTypes, .hummingbird, .hummingbirdCore,
            ],
            path: "Sources/Features/Console",
            resources: [
                .embedInCode("Page/page.html"),
                .embedInCode("Page/page.css"),
                .embedInCode("Page/loader.js"),
                .embedInCode("Page/Parts/chart.js"),
                .embedInCode("Page/Parts/dialog.js"),
                .embedInCode("Page/Parts/dom.js"),
                .embedInCode("Page/Parts/format.js"),
                .embedInCode("Page/Parts/history.js"),
                .embedInCode("Page/Parts/labels.js"),
                .embedInCode("Page/Parts/language.js"),
                .embedInCode("Page/Parts/permissions.js"),
                .embedInCode("Page/Parts/render.js"),
                .embedInCode("Page/Parts/requests.js"),
                .embedInCode("Page/Parts/route.js"),
                .embedInCode("Page/Parts/status.js"),
                .embedInCode("Page/Parts/usage.js"),
                .embedInCode("Page/Parts/widgets.js"),
                .embedInCode("Page/Shell/banner.js"),
                .embedInCode("Page/Shell/login.js"),
                .embedInCode("Page/Shell/main.js"),
                .embedInCode("Page/Views/appForms.js"),
                .embedInCode("Page/Views/apps.js"),
                .embedInCode("Page/Views/callbackForms.js"),
                .embedInCode("Page/Views/callbacks.js"),
                .embedInCode("Page/Views/calls.js"),
                .embedInCode("Page/Views/clientForms.js"),
                .embedInCode("Page/Views/clients.js"),
                .embedInCode("Page/Views/keys.js"),
                .embedInCode("Page/Views/newKey.js"),
                .embedInCode("Page/Views/nodes.js"),
                .embedInCode("Page/Views/overview.js"),
            ],
            swiftSettings: settings
        ),
        .target(
            name: "Drills",
            dependencies: ["Basics", "CurlClient", "KeeperCore", "Localization", .unixSignals],
            path: "Sources/Features/Drills",
            swiftSettings: settings
        ),

        // The wiring and the commands.
        .target(
            name: "KeeperServer",
            dependencies: [
                "Admin", "Basics", "Callbacks", "CallLog", "Console", "Gateway", "HTTPServer", "KeeperNode",
                "KeeperStore", "TokenAPI", .httpTypes, .hummingbirdCore, .logging,
            ],
            resources: [.embedInCode("openapi.yaml")],
            swiftSettings: settings
        ),
        .executableTarget(
            name: "wxkeeper",
            dependencies: [
                "Admin", "Alarms", "Basics", "Callbacks", "CallLog", "Certificates", "CLinux", "Console", "CurlClient",
                "Drills", "Gateway", "HTTPServer", "KeeperConfiguration", "KeeperCore", "KeeperNode", "KeeperRegistry",
                "KeeperServer", "KeeperStore", "Localization", "RedisClient", "Storage", "Threads",
                "WeChatAPI", .argumentParser, .logging, .nioCore, .nioPosix, .serviceLifecycle, .unixSignals,
            ],
            swiftSettings: settings,
            plugins: ["CommitPlugin"]
        ),
        .plugin(name: "CommitPlugin", capability: .buildTool(), path: "deploy/dev/CommitPlugin"),

        // The laboratory.
        .target(
            name: "WeChatSimulator",
            dependencies: [
                "Basics", "Certificates", "CurlClient", "KeeperCore", .httpTypes, .hummingbirdCore, .logging, .nioCore,
                .nioPosix,
                .nioSSL, .serviceLifecycle,
            ],
            path: "Sources/Lab/WeChatSimulator",
            swiftSettings: settings
        ),
        .target(
            name: "ClusterLab",
            dependencies: [
                "Basics", "CurlClient", "Drills", "KeeperCore", "Localization", "WeChatSimulator", .nioCore, .nioPosix,
                .subprocess, .systemPackage,
            ],
            path: "Sources/Lab/ClusterLab",
            resources: [
                .embedInCode("Drills/report.html"), .embedInCode("../../../deploy/haproxy/haproxy.cfg"),
                .embedInCode("../../../deploy/nginx/nginx.conf"),
            ],
            swiftSettings: settings
        ),
        .target(
            name: "ClusterSimulation",
            dependencies: ["Basics", "KeeperCore"],
            path: "Sources/Lab/ClusterSimulation",
            swiftSettings: optimizedSettings
        ),
        .executableTarget(
            name: "wxkeeper-lab",
            dependencies: [
                "Basics", "CallLog", "ClusterLab", "ClusterSimulation", "CurlClient", "Drills", "KeeperConfiguration",
                "KeeperCore", "KeeperStore", "Localization", "Storage", "WeChatSimulator", .argumentParser, .logging,
                .systemPackage, .unixSignals,
            ],
            path: "Sources/Lab/wxkeeper-lab",
            swiftSettings: settings
        ),

        // Tests.
        .target(
            name: "TestSupport",
            dependencies: ["ClusterLab", .logging],
            path: "Tests/Support/TestSupport",
            swiftSettings: settings
        ),
        // Fixtures that several test targets share. They are test targets too, so that they can use `@testable`.
        .testTarget(
            name: "NodeFixtures",
            dependencies: ["Basics", "KeeperConfiguration", "KeeperCore"],
            path: "Tests/Support/NodeFixtures",
            swiftSettings: settings
        ),
        .testTarget(
            name: "ServerFixtures",
            dependencies: [
                "Alarms", "Basics", "Callbacks", "CallLog", "Certificates", "Console", "CurlClient", "HTTPServer",
                "KeeperConfiguration", "KeeperCore", "KeeperNode", "KeeperRegistry", "KeeperServer", "Localization",
                "Storage", "TestSupport", "WeChatAPI", "WeChatSimulator", .logging, .nioCore, .nioEmbedded, .nioHTTP1,
                .nioPosix, .nioSSL, .serviceLifecycle,
            ],
            path: "Tests/Support/ServerFixtures",
            swiftSettings: settings
        ),
        .testTarget(
            name: "StoreFixtures",
            dependencies: ["Basics", "KeeperCore", "KeeperStore", "RedisClient", "Storage", "TestSupport"],
            path: "Tests/Support/StoreFixtures",
            swiftSettings: settings
        ),

        // One test target for each module, in the same folders.
        .testTarget(
            name: "BasicsTests",
            dependencies: ["Basics"],
            path: "Tests/Libraries/BasicsTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "CurlClientTests",
            dependencies: ["Basics", "CurlClient", "TestSupport", "WeChatSimulator"],
            path: "Tests/Libraries/CurlClientTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "RedisClientTests",
            dependencies: ["RedisClient", "TestSupport", .nioCore, .nioPosix],
            path: "Tests/Libraries/RedisClientTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "ThreadsTests",
            dependencies: ["Threads"],
            path: "Tests/Libraries/ThreadsTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "AlarmsTests",
            dependencies: [
                "Alarms", "Basics", "CurlClient", "KeeperConfiguration", "KeeperCore", "KeeperNode", "Localization",
                "NodeFixtures", "TestSupport",
            ],
            path: "Tests/Platform/AlarmsTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "HTTPServerTests",
            dependencies: [
                "Basics", "Gateway", "HTTPServer", "KeeperConfiguration", "KeeperCore", "KeeperServer", "Localization",
                "ServerFixtures", "TestSupport", "TokenAPI", .nioCore, .nioEmbedded, .nioHTTP1, .nioSSL,
                .serviceLifecycle,
            ],
            path: "Tests/Platform/HTTPServerTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperConfigurationTests",
            dependencies: [
                "Basics", "Certificates", "KeeperConfiguration", "KeeperCore", "Localization", "RedisClient",
                "TestSupport",
            ],
            path: "Tests/Platform/KeeperConfigurationTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "LocalizationTests",
            dependencies: ["Localization"],
            path: "Tests/Platform/LocalizationTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "StorageTests",
            dependencies: ["Basics", "Storage"],
            path: "Tests/Platform/StorageTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "WeChatAPITests",
            dependencies: [
                "Basics", "KeeperConfiguration", "KeeperCore", "Localization", "TestSupport", "WeChatAPI",
                "WeChatSimulator",
            ],
            path: "Tests/Platform/WeChatAPITests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperCoreTests",
            dependencies: ["Basics", "ClusterSimulation", "KeeperConfiguration", "KeeperCore", "TestSupport"],
            path: "Tests/Cluster/KeeperCoreTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperNodeTests",
            dependencies: [
                "Alarms", "Basics", "KeeperConfiguration", "KeeperCore", "KeeperNode", "KeeperRegistry", "KeeperStore",
                "Localization", "NodeFixtures", "Storage", "TestSupport", "Threads", "WeChatAPI", "WeChatSimulator",
            ],
            path: "Tests/Cluster/KeeperNodeTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperRegistryTests",
            dependencies: [
                "Basics", "KeeperConfiguration", "KeeperCore", "KeeperRegistry", "KeeperStore", "RedisClient",
                "Storage", "TestSupport",
            ],
            path: "Tests/Cluster/KeeperRegistryTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperStoreTests",
            dependencies: [
                "Basics", "Certificates", "KeeperConfiguration", "KeeperCore", "KeeperStore", "Localization",
                "RedisClient", "Storage", "StoreFixtures", "TestSupport",
            ],
            path: "Tests/Cluster/KeeperStoreTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "TokenAPITests",
            dependencies: [
                "Basics", "Console", "HTTPServer", "KeeperCore", "KeeperServer", "Localization", "ServerFixtures",
                "TestSupport", "TokenAPI", "WeChatAPI",
            ],
            path: "Tests/Cluster/TokenAPITests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "CallLogTests",
            dependencies: [
                "Alarms", "Basics", "CallLog", "KeeperCore", "KeeperServer", "KeeperStore", "Localization",
                "RedisClient", "ServerFixtures", "Storage", "StoreFixtures", "TestSupport",
            ],
            path: "Tests/Features/CallLogTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "CallbacksTests",
            dependencies: [
                "Alarms", "Basics", "Callbacks", "HTTPServer", "KeeperConfiguration", "KeeperCore", "KeeperNode",
                "KeeperServer", "KeeperStore", "RedisClient", "ServerFixtures", "Storage", "TestSupport", .nioCore,
                .nioPosix,
            ],
            path: "Tests/Features/CallbacksTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "ConsoleTests",
            dependencies: [
                "Basics", "Console", "HTTPServer", "KeeperConfiguration", "KeeperCore", "KeeperNode", "KeeperServer",
                "Localization", "ServerFixtures", "Storage", "TestSupport", .httpTypes, .hummingbirdCore, .nioHTTP1,
            ],
            path: "Tests/Features/ConsoleTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "DrillsTests",
            dependencies: ["CurlClient", "Drills", "KeeperCore", "Localization"],
            path: "Tests/Features/DrillsTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "GatewayTests",
            dependencies: [
                "Alarms", "Basics", "CallLog", "CurlClient", "Gateway", "HTTPServer", "KeeperConfiguration",
                "KeeperCore", "KeeperNode", "KeeperServer", "Localization", "ServerFixtures", "Storage", "TestSupport",
                "WeChatSimulator", .nioCore,
            ],
            path: "Tests/Features/GatewayTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "ClusterSimulationTests",
            dependencies: ["ClusterSimulation", "KeeperCore"],
            path: "Tests/Lab/ClusterSimulationTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "WeChatSimulatorTests",
            dependencies: ["Basics", "CurlClient", "KeeperCore", "WeChatSimulator"],
            path: "Tests/Lab/WeChatSimulatorTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperServerTests",
            dependencies: [
                "HTTPServer", "KeeperConfiguration", "KeeperNode", "KeeperServer", "ServerFixtures", .httpTypes,
            ],
            swiftSettings: settings
        ),
        .testTarget(
            name: "FuzzTests",
            dependencies: [
                "Basics", "Callbacks", "CurlClient", "Gateway", "HTTPServer", "KeeperConfiguration", "KeeperCore",
                "KeeperStore", "RedisClient", "WeChatAPI", .httpTypes, .nioCore,
            ],
            path: "Tests/FuzzTests",
            swiftSettings: settings
        ),
        .testTarget(name: "TidyTests", dependencies: ["TestSupport"], swiftSettings: settings),
        // These three run the built programs.
        .testTarget(
            name: "CommandTests",
            dependencies: ["TestSupport", "WeChatSimulator"],
            path: "Tests/EndToEnd/CommandTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "ClusterTests",
            dependencies: ["Basics", "CurlClient", "KeeperCore", "TestSupport", "WeChatSimulator"],
            path: "Tests/EndToEnd/ClusterTests",
            swiftSettings: settings
        ),
        .testTarget(
            name: "SDKTests",
            dependencies: ["Basics", "CurlClient", "KeeperCore", "TestSupport", "WeChatSimulator"],
            path: "Tests/EndToEnd/SDKTests",
            exclude: ["Programs"],
            swiftSettings: settings
        ),
    ]
)

// libFuzzer needs a program of its own, so FuzzTests becomes one. It cannot always be one, because it uses `@testable`,
// which would break a release build.
if isFuzzing, let index = package.targets.firstIndex(where: { $0.name == "FuzzTests" }) {
    package.targets[index] = .executableTarget(
        name: "fuzzer",
        dependencies: package.targets[index].dependencies,
        path: package.targets[index].path,
        swiftSettings: settings,
        linkerSettings: [.unsafeFlags(["-sanitize=fuzzer"])]
    )
}

if isMeasuringCoverage {
    for target in package.targets where [.executable, .test].contains(target.type) {
        target.linkerSettings = (target.linkerSettings ?? []) + [.unsafeFlags(["-profile-generate"])]
    }
}
