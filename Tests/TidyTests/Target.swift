import Foundation
import TestSupport
import Testing

/// A target declared in `Package.swift`.
struct Target {
    /// SwiftPM takes a few seconds, so all tests share one run.
    private static let loading = Task { try await load() }

    let name: String
    let folder: String
    /// The names of the targets and package products that this target depends on.
    let dependencies: Set<String>

    var isLibrary: Bool { folder.hasPrefix("Sources/Libraries/") }
    var isFeature: Bool { folder.hasPrefix("Sources/Features/") }
    var isPlatform: Bool { folder.hasPrefix("Sources/Platform/") }
    var isCluster: Bool { folder.hasPrefix("Sources/Cluster/") }
    var isLab: Bool { folder.hasPrefix("Sources/Lab/") }
    var isTest: Bool { folder.hasPrefix("Tests/") }

    /// Returns all targets except plugins, in manifest order.
    static func all() async throws -> [Target] {
        try await loading.value
    }

    static func named(_ name: String) async throws -> Target {
        let target = try await all().first { $0.name == name }
        return try #require(target, "Package.swift has no target \(name)")
    }

    private static func load() async throws -> [Target] {
        let json = try await Sandbox.with { sandbox in
            // A running `swift test` holds the lock on the default build directory.
            let arguments = ["package", "--scratch-path", sandbox.path, "dump-package"]
            let environment = ProcessInfo.processInfo.environment
            let dump = try await ProcessResult(
                running: "swift",
                arguments,
                environment: environment,
                in: repositoryPath
            )
            return try dump.checked()
        }
        let manifest = try #require(JSONSerialization.jsonObject(with: Data(json.utf8)) as? [String: Any])
        let declarations = try #require(manifest["targets"] as? [[String: Any]])
        return try declarations.filter { $0["type"] as? String != "plugin" }.map(Target.init)
    }

    private init(declaration: [String: Any]) throws {
        name = try #require(declaration["name"] as? String)

        let defaultParent = declaration["type"] as? String == "test" ? "Tests" : "Sources"
        folder = declaration["path"] as? String ?? "\(defaultParent)/\(name)"

        // An entry looks like {"byName": ["Basics", null]} or {"product": ["NIOCore", "swift-nio", null, null]}.
        let entries = try #require(declaration["dependencies"] as? [[String: [Any]]])
        dependencies = Set(entries.compactMap { $0.values.first?.first as? String })
    }

    /// The names of the modules that the target's files import.
    func imports() throws -> Set<String> {
        let attributes = #"(?:@\w+(?:\(\w+\))? )*"#
        let accessLevel = #"(?:\w+ )?"#
        let declarationKind = #"(?:(?:struct|class|enum|protocol|typealias|func|let|var) )?"#
        let statement = #"^\#(attributes)\#(accessLevel)import \#(declarationKind)(\w+)"#

        var modules: Set<String> = []
        for file in try Repository.files(in: folder, endingIn: ".swift") {
            let code = try Repository.text(of: file)
            modules.formUnion(try code.captures(of: statement))
        }
        return modules
    }
}
