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
        .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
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

        // The product.
        .target(name: "KeeperCore", dependencies: ["Basics"], swiftSettings: optimizedSettings),
        .target(name: "KeeperMessages", dependencies: ["Basics", "KeeperCore", .logging], swiftSettings: settings),
        .target(
            name: "KeeperConfiguration",
            dependencies: [
                "Basics", "Certificates", "CLibYAML", "CLinux", "KeeperCore", "KeeperMessages", "RedisClient",
            ],
            swiftSettings: settings
        ),
        .target(name: "WeChatAPI", dependencies: ["Basics", "CurlClient", "KeeperCore"], swiftSettings: settings),
        .target(
            name: "KeeperStore",
            dependencies: [
                "Basics", "Certificates", "KeeperCore", "KeeperMessages", "RedisClient", "Threads", .grdb, .logging,
                .nioCore, .nioPosix,
            ],
            resources: [
                .embedInCode("Redis/scripts.lua"), .embedInCode("Traffic/traffic.lua"),
            ],
            swiftSettings: settings
        ),
        .target(
            name: "KeeperRegistry",
            dependencies: ["Basics", "KeeperConfiguration", "KeeperCore", "KeeperStore", "Threads"],
            swiftSettings: settings
        ),
        .target(
            name: "KeeperNode",
            dependencies: [
                "Basics", "CurlClient", "KeeperConfiguration", "KeeperCore", "KeeperMessages", "KeeperRegistry",
                "KeeperStore", "Threads", "WeChatAPI", .logging, .nioCore,
            ],
            swiftSettings: settings
        ),
        .target(
            name: "KeeperTraffic",
            dependencies: [
                "Basics", "KeeperConfiguration", "KeeperCore", "KeeperMessages", "KeeperStore", "Threads", .logging,
            ],
            swiftSettings: settings
        ),
        .target(
            name: "KeeperHTTP",
            dependencies: [
                "Basics", "KeeperConfiguration", "KeeperCore", "KeeperMessages", .httpTypes, .hummingbirdCore, .logging,
                .nioCore,
            ],
            swiftSettings: settings
        ),
        .target(
            name: "WeChatGateway",
            dependencies: [
                "Basics", "CurlClient", "KeeperConfiguration", "KeeperCore", "KeeperHTTP", "KeeperMessages",
                "KeeperTraffic", "WeChatAPI", .httpTypes, .hummingbirdCore, .logging, .nioCore, .nioPosix,
            ],
            swiftSettings: settings
        ),
        .target(
            name: "WeChatCallbacks",
            dependencies: [
                "Basics", "CExpat", "CurlClient", "KeeperConfiguration", "KeeperCore", "KeeperHTTP", "KeeperMessages",
                "KeeperStore", "RedisClient", "Threads", .grdb, .httpTypes, .hummingbirdCore, .logging,
            ],
            resources: [.embedInCode("Storing/queue.lua")],
            swiftSettings: settings
        ),
        .target(
            name: "KeeperServer",
            dependencies: [
                "Basics", "Certificates", "KeeperConfiguration", "KeeperCore", "KeeperHTTP", "KeeperMessages",
                "KeeperNode", "KeeperRegistry", "KeeperStore", "KeeperTraffic", "Threads", "WeChatAPI",
                "WeChatCallbacks",
                "WeChatGateway", .httpTypes, .hummingbird, .hummingbirdCore, .logging, .nioCore, .nioHTTP1,
                .nioHTTPTypes, .nioHTTPTypesHTTP1, .nioPosix, .nioSSL, .nioTLS,
            ],
            resources: [
                .embedInCode("openapi.yaml"),
                .embedInCode("Page/page.html"),
                .embedInCode("Page/page.css"),
                .embedInCode("Page/Parts/dom.js"),
                .embedInCode("Page/Parts/words.js"),
                .embedInCode("Page/Parts/requests.js"),
                .embedInCode("Page/Parts/route.js"),
                .embedInCode("Page/Parts/widgets.js"),
                .embedInCode("Page/Parts/dialog.js"),
                .embedInCode("Page/Parts/rights.js"),
                .embedInCode("Page/Parts/banner.js"),
                .embedInCode("Page/Parts/chart.js"),
                .embedInCode("Page/Parts/usage.js"),
                .embedInCode("Page/Parts/history.js"),
                .embedInCode("Page/Views/login.js"),
                .embedInCode("Page/Views/overview.js"),
                .embedInCode("Page/Views/apps.js"),
                .embedInCode("Page/Views/appForms.js"),
                .embedInCode("Page/Views/clients.js"),
                .embedInCode("Page/Views/keys.js"),
                .embedInCode("Page/Views/clientForms.js"),
                .embedInCode("Page/Views/newKey.js"),
                .embedInCode("Page/Views/calls.js"),
                .embedInCode("Page/Views/callbacks.js"),
                .embedInCode("Page/Views/callbackForms.js"),
                .embedInCode("Page/Views/nodes.js"),
                .embedInCode("Page/main.js"),
            ],
            swiftSettings: settings
        ),
        .executableTarget(
            name: "wxkeeper",
            dependencies: [
                "Basics", "Certificates", "CLinux", "CurlClient", "KeeperConfiguration", "KeeperCore", "KeeperHTTP",
                "KeeperMessages", "KeeperNode", "KeeperRegistry", "KeeperServer", "KeeperStore", "KeeperTraffic",
                "RedisClient", "Threads", "WeChatAPI", "WeChatCallbacks", .argumentParser, .logging, .nioCore,
                .serviceLifecycle, .unixSignals,
            ],
            swiftSettings: settings,
            plugins: ["CommitPlugin"]
        ),
        .plugin(name: "CommitPlugin", capability: .buildTool(), path: "deploy/scripts/CommitPlugin"),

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
                "Basics", "CurlClient", "KeeperCore", "KeeperMessages", "WeChatSimulator", .nioCore, .nioPosix,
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
                "Basics", "ClusterLab", "ClusterSimulation", "CurlClient", "KeeperConfiguration", "KeeperCore",
                "KeeperMessages", "KeeperStore", "KeeperTraffic", "WeChatSimulator", .argumentParser, .logging,
                .systemPackage, .unixSignals,
            ],
            path: "Sources/Lab/wxkeeper-lab",
            swiftSettings: settings
        ),

        // Tests.
        .target(
            name: "TestSupport",
            dependencies: ["ClusterLab", .logging],
            path: "Tests/TestSupport",
            swiftSettings: settings
        ),
        .testTarget(name: "BasicsTests", dependencies: ["Basics"], swiftSettings: settings),
        .testTarget(
            name: "CurlClientTests",
            dependencies: ["Basics", "CurlClient", "TestSupport", "WeChatSimulator"],
            swiftSettings: settings
        ),
        .testTarget(
            name: "RedisClientTests",
            dependencies: ["RedisClient", "TestSupport", .nioCore, .nioPosix],
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperCoreTests",
            dependencies: ["Basics", "ClusterSimulation", "KeeperCore", "TestSupport"],
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperMessagesTests",
            dependencies: ["KeeperCore", "KeeperMessages"],
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperStoreTests",
            dependencies: [
                "Basics", "Certificates", "KeeperCore", "KeeperMessages", "KeeperStore", "RedisClient", "TestSupport",
            ],
            swiftSettings: settings
        ),
        .testTarget(
            name: "WeChatAPITests",
            dependencies: ["Basics", "KeeperCore", "KeeperMessages", "TestSupport", "WeChatAPI", "WeChatSimulator"],
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperConfigurationTests",
            dependencies: [
                "Basics", "Certificates", "KeeperConfiguration", "KeeperCore", "KeeperMessages", "RedisClient",
                "TestSupport",
            ],
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperRegistryTests",
            dependencies: [
                "Basics", "KeeperConfiguration", "KeeperCore", "KeeperRegistry", "KeeperStore",
                "RedisClient", "TestSupport",
            ],
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperNodeTests",
            dependencies: [
                "Basics", "CurlClient", "KeeperConfiguration", "KeeperCore", "KeeperMessages", "KeeperNode",
                "KeeperRegistry", "KeeperStore", "TestSupport", "Threads", "WeChatSimulator",
            ],
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperTrafficTests",
            dependencies: ["Basics", "KeeperCore", "KeeperMessages", "KeeperStore", "KeeperTraffic", "TestSupport"],
            swiftSettings: settings
        ),
        .testTarget(
            name: "WeChatCallbacksTests",
            dependencies: [
                "Basics", "KeeperConfiguration", "KeeperCore", "KeeperHTTP", "KeeperStore", "RedisClient",
                "TestSupport",
                "WeChatCallbacks",
            ],
            swiftSettings: settings
        ),
        .testTarget(
            name: "KeeperServerTests",
            dependencies: [
                "Basics", "Certificates", "CurlClient", "KeeperConfiguration", "KeeperCore", "KeeperHTTP",
                "KeeperMessages", "KeeperNode", "KeeperRegistry", "KeeperServer", "KeeperStore", "KeeperTraffic",
                "TestSupport", "WeChatAPI", "WeChatCallbacks", "WeChatGateway", "WeChatSimulator", .httpTypes,
                .hummingbirdCore, .logging, .nioCore, .nioEmbedded, .nioHTTP1, .nioPosix, .nioSSL, .serviceLifecycle,
            ],
            swiftSettings: settings
        ),
        .testTarget(
            name: "WeChatSimulatorTests",
            dependencies: ["Basics", "CurlClient", "KeeperCore", "WeChatSimulator"],
            swiftSettings: settings
        ),
        .testTarget(
            name: "ClusterSimulationTests",
            dependencies: ["ClusterSimulation", "KeeperCore"],
            swiftSettings: settings
        ),
        .testTarget(name: "TidyTests", dependencies: ["TestSupport"], swiftSettings: settings),
        // These three run the built programs.
        .testTarget(name: "CommandTests", dependencies: ["TestSupport", "WeChatSimulator"], swiftSettings: settings),
        .testTarget(
            name: "ClusterTests",
            dependencies: ["Basics", "CurlClient", "KeeperCore", "TestSupport", "WeChatSimulator"],
            swiftSettings: settings
        ),
        .testTarget(
            name: "SDKTests",
            dependencies: ["KeeperCore", "TestSupport", "WeChatSimulator"],
            exclude: ["Programs"],
            swiftSettings: settings
        ),
    ]
)
