import Testing

/// A target as `Package.swift` declares it.
struct Target {
    let name: String
    let folder: String
    /// The names of the modules that the target lists, be they other targets or products of packages.
    let dependencies: Set<String>

    var isLibrary: Bool { folder.hasPrefix("Sources/Libraries/") }
    var isLaboratory: Bool { folder.hasPrefix("Sources/Lab/") }
    var isTest: Bool { folder.hasPrefix("Tests/") }

    /// All targets but plugins, in the order of the manifest.
    static func all() throws -> [Target] {
        let manifest = try Repository.text(of: "Package.swift")

        // A declaration reaches up to the next one, or to the end of the file.
        let start = #"\.(?:target|executableTarget|testTarget|systemLibrary)\("#
        let declarations = try manifest.captures(of: #"(?s)(\#(start).*?)(?=\#(start)|\.plugin\(|\z)"#)
        return try declarations.map { try Target(declaration: $0, manifest: manifest) }
    }

    private init(declaration: String, manifest: String) throws {
        name = try #require(declaration.captures(of: #"name: "([\w-]+)""#).first)

        let defaultParent = declaration.hasPrefix(".testTarget") ? "Tests" : "Sources"
        folder = try declaration.captures(of: #"path: "(.+?)""#).first ?? "\(defaultParent)/\(name)"

        // Targets are listed as "Basics", and products by a shorthand such as .nioCore.
        let list = try declaration.captures(of: #"dependencies: \[([^\]]*)\]"#).first ?? ""
        let targets = try list.captures(of: #""([\w-]+)""#)
        let products = try list.captures(of: #"\.(\w+)"#).map { shorthand in
            let definition = #"static let \#(shorthand): Self = \.product\(\s*name: "(\w+)""#
            return try #require(manifest.captures(of: definition).first)
        }
        dependencies = Set(targets + products)
    }

    /// The names of the modules that the target's files import.
    func imports() throws -> Set<String> {
        let attributes = #"(?:@\w+(?:\(\w+\))? )*"#
        let accessLevel = #"(?:\w+ )?"#
        let kindOfDeclaration = #"(?:(?:struct|class|enum|protocol|typealias|func|let|var) )?"#
        let statement = #"^\#(attributes)\#(accessLevel)import \#(kindOfDeclaration)(\w+)"#

        // A multi-line string may hold a program in another language, with imports of its own.
        let multiLineString = #"(?s)""".*?""""#

        var modules: Set<String> = []
        for file in try Repository.files(in: folder, endingIn: ".swift") {
            let code = try Repository.text(of: file).removingMatches(of: multiLineString)
            modules.formUnion(try code.captures(of: statement))
        }
        return modules
    }
}
