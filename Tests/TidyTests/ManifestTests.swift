import TestSupport
import Testing

/// Checks that `Package.swift` describes the real dependencies between modules.
///
/// SwiftPM does not enforce this, because it lets a module import anything that happens to be built already.
@Suite(.exclusive) struct ManifestTests {
    /// These come with the toolchain, so no target lists them.
    private static let toolchainModules: Set = [
        "Dispatch", "Foundation", "FoundationEssentials", "FoundationNetworking", "Glibc", "Synchronization", "Testing",
    ]

    private let targets: [Target]

    init() async throws {
        targets = try await Target.all()
    }

    @Test(arguments: ["Sources", "Tests"])
    func `every Swift file belongs to a target`(folder: String) throws {
        for file in try Repository.files(in: folder, endingIn: ".swift") {
            let hasTarget = targets.contains { file.hasPrefix($0.folder + "/") }
            #expect(hasTarget, "\(file) belongs to no target")
        }
    }

    @Test func `a target lists every module that it imports`() throws {
        for target in targets {
            let unlisted = try target.imports().subtracting(Self.toolchainModules).subtracting(target.dependencies)
            #expect(unlisted.isEmpty, "\(target.name) imports modules that it does not list")
        }
    }

    @Test func `a target imports every module that it lists`() throws {
        for target in targets {
            let unused = try target.dependencies.subtracting(target.imports())
            #expect(unused.isEmpty, "\(target.name) lists modules that it does not import")
        }
    }

    @Test func `a target uses only targets that come before it`() {
        for (index, target) in targets.enumerated() {
            expectNoDependency(of: target, on: Array(targets[index...]))
        }
    }

    @Test func `libraries use only other libraries`() {
        for library in targets where library.isLibrary {
            expectNoDependency(of: library, on: targets.filter { !$0.isLibrary })
        }
    }

    @Test func `cluster modules do not depend on features`() {
        for target in targets where target.isCluster {
            expectNoDependency(of: target, on: targets.filter(\.isFeature))
        }
    }

    @Test func `platform modules do not depend on features or on cluster modules other than the core`() {
        let forbidden = targets.filter { $0.isFeature || ($0.isCluster && $0.name != "KeeperCore") }
        for target in targets where target.isPlatform {
            expectNoDependency(of: target, on: forbidden)
        }
    }

    @Test func `the product does not depend on the lab`() {
        for target in targets where !target.isLab && !target.isTest {
            expectNoDependency(of: target, on: targets.filter(\.isLab))
        }
    }

    /// Without Foundation, Dispatch and Glibc, the core cannot do any I/O.
    @Test func `the core imports only Basics and a heap`() async throws {
        let core = try await Target.named("KeeperCore")
        #expect(try core.imports().isSubset(of: ["Basics", "HeapModule"]))
    }

    private func expectNoDependency(of target: Target, on others: [Target]) {
        let forbidden = target.dependencies.intersection(others.map(\.name))
        #expect(forbidden.isEmpty, "\(target.name) must not use these")
    }
}
