/// An editable configuration file, used by `init --join` to generate the file for a new node.
///
/// It keeps `${NAME}` and the order of the keys, but not the comments.
package struct ConfigurationDocument {
    private var root: YAML
    private let directory: String

    /// Parses a file without validating its values.
    package init(file: String) throws(ConfigurationError) {
        root = try Reader(file: file, environment: [:]).parse().yaml ?? YAML(content: .null)
        directory = DirectoryPath.parent(of: file)
    }

    package var text: String { root.fileText }

    /// The value of a key in the `node` section.
    ///
    /// Assigning nil removes the key.
    package subscript(node key: String) -> String? {
        get { root["node"]?[key]?.text }
        set {
            var section = root["node"] ?? YAML(content: .null)
            section[key] = newValue.map { YAML(content: .text($0)) }
            root["node"] = section
        }
    }

    /// Returns the paths of all secret and certificate files, as written in the configuration, by key path.
    package func namedFiles(environment: [String: String]) -> [String: String] {
        let reader = Reader(Array(text.utf8), file: "wxkeeper.yaml", directory: directory, environment: environment)
        // Reading continues after an error, such as a file that is not on this machine yet.
        _ = try? Configuration(reader)
        return reader.namedFiles
    }
}
