import Basics
import Synchronization

/// What a command prints to standard output if it fails under `--json`.
struct ErrorDocument: Encodable {
    struct Problem: Codable {
        let key: String
        let message: String
    }

    private struct NodeError: Decodable {
        let errcode: Int
        let errmsg: String
        let problems: [Problem]?
        let canForce: Bool?
    }

    /// The name of the exit code, such as `unreachable`.
    let error: String
    let errmsg: String
    /// The HTTP status, which like the remaining fields is set only if a node rejected the request.
    let status: Int?
    let errcode: Int?
    let problems: [Problem]?
    let canForce: Bool?

    init(_ failure: CommandError) {
        let body = failure.response.flatMap { try? JSON.decode(NodeError.self, from: $0.body, snakeCase: true) }
        error = "\(failure.status)"
        errmsg = body?.errmsg ?? failure.message
        status = failure.response?.status
        errcode = body?.errcode
        problems = body?.problems
        canForce = body?.canForce
    }

    /// Prints the document if the arguments ask for JSON, and the command has not printed its own.
    ///
    /// It looks at the arguments themselves, because the error may be that they cannot be parsed.
    func printIfRequested(by arguments: [String]) {
        guard arguments.prefix(while: { $0 != "--" }).contains("--json") else { return }
        guard !Terminal.hasPrinted.load(ordering: .relaxed) else { return }
        try? Terminal.print(String(utf8: JSON.encode(self, snakeCase: true)))
    }
}
