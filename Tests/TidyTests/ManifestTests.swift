import Testing

/// `Package.swift` is the drawing of the project.
///
/// SwiftPM alone would not keep it true, because it lets a module import whatever happens to be built already.
struct ManifestTests {
    /// These come with the toolchain, so no target lists them.
    private static let toolchainModules: Set = [
        "Dispatch", "Foundation", "FoundationEssentials", "FoundationNetworking", "Glibc", "Synchronization", "Testing",
    ]

    private let targets: [Target]

    init() async throws {
        targets = try await Target.all()
    }

    @Test(arguments: ["Sources", "Tests"])
    func everySwiftFileBelongsToATarget(folder: String) throws {
        for file in try Repository.files(in: folder, endingIn: ".swift") {
            let hasTarget = targets.contains { file.hasPrefix($0.folder + "/") }
            #expect(hasTarget, "\(file) belongs to no target")
        }
    }

    @Test func aTargetListsEveryModuleThatItImports() throws {
        for target in targets {
            let unlisted = try target.imports().subtracting(Self.toolchainModules).subtracting(target.dependencies)
            #expect(unlisted.isEmpty, "\(target.name) imports modules that it does not list")
        }
    }

    @Test func aTargetImportsEveryModuleThatItLists() throws {
        for target in targets {
            let unused = try target.dependencies.subtracting(target.imports())
            #expect(unused.isEmpty, "\(target.name) lists modules that it does not import")
        }
    }

    @Test func aTargetUsesOnlyTargetsThatComeBeforeIt() {
        for (index, target) in targets.enumerated() {
            expectNoDependency(of: target, on: Array(targets[index...]))
        }
    }

    @Test func librariesUseOnlyOtherLibraries() {
        for library in targets where library.isLibrary {
            expectNoDependency(of: library, on: targets.filter { !$0.isLibrary })
        }
    }

    @Test func theClusterUsesNoFeature() {
        for target in targets where target.isCluster {
            expectNoDependency(of: target, on: targets.filter(\.isFeature))
        }
    }

    @Test func thePlatformUsesNoFeatureAndOfTheClusterOnlyTheCore() {
        let forbidden = targets.filter { $0.isFeature || ($0.isCluster && $0.name != "KeeperCore") }
        for target in targets where target.isPlatform {
            expectNoDependency(of: target, on: forbidden)
        }
    }

    @Test func theProductDoesNotUseTheLaboratory() {
        for target in targets where !target.isLaboratory && !target.isTest {
            expectNoDependency(of: target, on: targets.filter(\.isLaboratory))
        }
    }

    /// Without Foundation, Dispatch and Glibc, the core has no way to reach the outside.
    @Test func theCoreImportsOnlyBasics() async throws {
        let core = try await Target.named("KeeperCore")
        #expect(try core.imports().isSubset(of: ["Basics"]))
    }

    private func expectNoDependency(of target: Target, on others: [Target]) {
        let forbidden = target.dependencies.intersection(others.map(\.name))
        #expect(forbidden.isEmpty, "\(target.name) must not use these")
    }
}
