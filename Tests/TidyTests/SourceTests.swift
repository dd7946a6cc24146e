import Foundation
import Testing

/// Rules that neither SwiftPM nor swift-format can express.
@Suite struct SourceTests {
    @Test func theCoreImportsNothing() throws {
        try forbid(#"\bimport "#, in: "Sources/KeeperCore")
    }

    /// The standard library offers both without an import, and either would keep a seed from replaying its world.
    @Test(arguments: ["Sources/KeeperCore", "Sources/ClusterSimulation"])
    func timeAndRandomnessComeFromOutside(folder: String) throws {
        try forbid(
            #"(Continuous|Suspending)Clock|SystemRandom|\.(random|randomElement|shuffled?)\((?!.*using:)"#, in: folder)
    }

    /// Some input crashes Foundation's decoder; the exceptions decode only what a node has sealed.
    @Test func untrustedJSONGoesThroughJSONReader() throws {
        try forbid(#"JSONDecoder\(\)"#, in: "Sources", except: ["JSONReader", "Seal", "StateFile", "HistoryLog"])
    }

    /// It can crash a program with many threads; use `Finished` or `Children`.
    @Test(arguments: ["Sources", "Tests"])
    func foundationsProcessIsNotUsed(folder: String) throws {
        try forbid(#"\bProcess\(\)"#, in: folder)
    }

    /// Records an issue for each line that matches and is not a comment.
    private func forbid(_ pattern: String, in folder: String, except names: [String] = []) throws {
        let regex = try NSRegularExpression(pattern: "^(?! *//).*(\(pattern)).*", options: .anchorsMatchLines)
        for path in try Repository.paths(in: folder, ending: ".swift") {
            guard !names.contains(where: { path.hasSuffix("/\($0).swift") }) else { continue }
            let text = try Repository.text(path)
            for match in regex.matches(in: text, range: NSRange(text.startIndex..., in: text)) {
                Issue.record("\(path): \(NSString(string: text).substring(with: match.range))")
            }
        }
    }
}
