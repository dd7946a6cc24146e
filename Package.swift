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

/// Extra linker flags from `deploy/package.sh`; passing them this way recompiles nothing.
let linking: [LinkerSetting] =
    Context.environment["WXKEEPER_LINKING"].map { [.unsafeFlags($0.split(separator: " ").map(String.init))] } ?? []

func library(
    _ name: String, _ dependencies: [Target.Dependency] = [], embedding files: [String] = [],
    settings: [SwiftSetting] = settings
) -> Target {
    .target(name: name, dependencies: dependencies, resources: files.map { .embedInCode($0) }, swiftSettings: settings)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], excluding: [String] = []) -> Target {
    .testTarget(name: name, dependencies: dependencies, exclude: excluding, swiftSettings: settings)
}

extension Target.Dependency {
    static let argumentParser: Self = .product(name: "ArgumentParser", package: "swift-argument-parser")
    static let hummingbirdCore: Self = .product(name: "HummingbirdCore", package: "hummingbird")
    static let lifecycle: Self = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
    static let logging: Self = .product(name: "Logging", package: "swift-log")
    static let nioCore: Self = .product(name: "NIOCore", package: "swift-nio")
    static let nioHTTP1: Self = .product(name: "NIOHTTP1", package: "swift-nio")
    static let nioPosix: Self = .product(name: "NIOPosix", package: "swift-nio")
    static let subprocess: Self = .product(name: "Subprocess", package: "swift-subprocess")
}

let package = Package(
    name: "wxkeeper",
    platforms: [.macOS(.v15)],
    products: [
        .executable(name: "wxkeeper", targets: ["wxkeeper"]),
        .executable(name: "wxkeeper-lab", targets: ["wxkeeper-lab"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2", traits: []),
    ],
    targets: [
        .systemLibrary(name: "CCrypto", providers: [.apt(["libssl-dev"])]),
        .systemLibrary(name: "CCurl", providers: [.apt(["libcurl4-openssl-dev"])]),
        .systemLibrary(name: "CHiredis", providers: [.apt(["libhiredis-dev"])]),
        .systemLibrary(name: "CLibYAML", providers: [.apt(["libyaml-dev"])]),
        .systemLibrary(name: "CLinux"),
        .systemLibrary(name: "CSSL", providers: [.apt(["libssl-dev"])]),

        // The product. A module may use those above it, never one below.
        library("KeeperCore", settings: computing),
        library("KeeperSupport", ["KeeperCore", "CCrypto", .logging]),
        library("KeeperTLS", ["CSSL", .nioCore]),
        library(
            "RedisStore", ["KeeperSupport", "KeeperTLS", "CHiredis", "CLinux", .nioCore, .nioPosix],
            embedding: ["scripts.lua"]),
        library("WeChatClient", ["KeeperSupport", "CCurl"]),
        library("KeeperConfiguration", ["RedisStore", "CLibYAML"]),
        library(
            "KeeperServer", ["KeeperConfiguration", "WeChatClient", .hummingbirdCore, .nioHTTP1],
            embedding: ["openapi.yaml", "Page/page.html", "Page/page.css", "Page/page.js"]),
        library("KeeperNode", ["KeeperServer", .lifecycle]),
        .executableTarget(
            name: "wxkeeper", dependencies: ["KeeperNode", .argumentParser], swiftSettings: settings,
            linkerSettings: linking, plugins: ["CommitPlugin"]),
        .plugin(name: "CommitPlugin", capability: .buildTool(), path: "deploy/commit"),

        // The laboratory.
        library("WeChatSimulator", ["KeeperSupport", "KeeperTLS", .hummingbirdCore]),
        library(
            "ClusterLab", ["WeChatSimulator", "WeChatClient", .subprocess],
            embedding: ["report.html", "../../deploy/haproxy/haproxy.cfg", "../../deploy/nginx/nginx.conf"]),
        library("ClusterSimulation", ["KeeperCore"], settings: computing),
        .executableTarget(
            name: "wxkeeper-lab", dependencies: ["ClusterLab", "ClusterSimulation", .argumentParser],
            swiftSettings: settings),

        .target(name: "TestSupport", dependencies: ["ClusterLab"], path: "Tests/TestSupport", swiftSettings: settings),
        tests("KeeperCoreTests", ["ClusterSimulation"]),
        tests("KeeperSupportTests", ["KeeperSupport"]),
        tests("RedisStoreTests", ["RedisStore", "TestSupport"]),
        tests("WeChatClientTests", ["WeChatClient", "TestSupport"]),
        tests("KeeperConfigurationTests", ["KeeperConfiguration", "TestSupport"]),
        tests("KeeperServerTests", ["KeeperServer", "TestSupport"]),
        tests("KeeperNodeTests", ["KeeperNode", "TestSupport"]),
        tests("WeChatSimulatorTests", ["WeChatSimulator", "WeChatClient"]),
        tests("ClusterSimulationTests", ["ClusterSimulation"]),
        // These three run the built programs.
        tests("CommandTests", ["TestSupport"]),
        tests("ClusterTests", ["TestSupport"]),
        tests("SDKTests", ["TestSupport"], excluding: ["Programs"]),
        tests("TidyTests", []),
    ]
)

// SwiftPM recompiles a module only when a direct dependency changes, and would link stale code against the others.
var reached: [String: Set<String>] = [:]
for target in package.targets {
    let direct = target.dependencies.compactMap { if case .byNameItem(let name, _) = $0 { name } else { nil } }
    let indirect = Set(direct.flatMap { reached[$0] ?? [] }).subtracting(direct)
    target.dependencies += indirect.sorted().map { .target(name: $0) }
    reached[target.name] = indirect.union(direct)
}
