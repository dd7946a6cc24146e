import Basics
import FoundationEssentials
import Storage
import TestSupport

/// Searches Redis and the raw bytes of the state directories for anything that a cluster secret decrypts.
///
/// Like an attacker, it ignores GCM's tag. So it needs no contexts, and also finds fragments in SQLite's unused space.
struct CiphertextScan {
    static let purposes = [
        "store lab ", "registry log lab", "registry file lab", "events", "traffic lab", "roster lab",
    ]
    static let singleNodePurposes = ["state file", "registry file ", "events", "traffic default", "single roster a"]

    private static let nonceBytes = 12
    /// The nonce and almost two blocks, which random bytes are very unlikely to match.
    private static let sampleBytes = 42
    private static let sampleBase64Length = sampleBytes / 3 * 4
    /// See `find_base64.sh`.
    private static let minBase64Length = 44
    /// Two hexadecimal ids, and a few bytes of SQLite's own.
    private static let maxLeadingBytes = 38
    /// The first bytes of everything that may be a ciphertext.
    private var candidates: Set<[UInt8]> = []

    init(of cluster: Cluster) async throws {
        let arguments = ["\(cluster.redis.port)", cluster.sandbox.path]
        let runs = try await ProcessResult(running: TestProgram.path("find_base64.sh"), arguments).checked()
        for run in runs.split(separator: "\n") {
            // In SQLite, the bytes just before a value can look like Base64 too.
            for offset in 0...min(Self.maxLeadingBytes, run.count - Self.minBase64Length) {
                let text = String(run.dropFirst(offset).prefix(Self.sampleBase64Length))
                candidates.insert(Array(Data(base64Encoded: text) ?? Data()))
            }
        }
        for node in cluster.nodes {
            for name in ["registry", "roster", "state"] {
                let file = FileManager.default.contents(atPath: "\(cluster.sandbox.path)/state-\(node.name)/\(name)")
                guard let file, let journal = Journal.parse(Array(file)) else { continue }
                for part in [journal.snapshot] + journal.changes {
                    let encrypted = part.trimmingPrefix("cluster: lab\n".utf8)
                    candidates.insert(Array(encrypted.prefix(Self.sampleBytes)))
                }
            }
        }
        candidates.remove([])
    }

    /// Counts the values that decrypt to text, for each purpose that has any.
    func counts(under secret: String, for purposes: [String] = purposes) -> [String: Int] {
        var counts: [String: Int] = [:]
        for purpose in purposes {
            let root = Crypto.deriveKey(from: secret.utf8, purpose: "wxkeeper purpose \(purpose)")
            let key = Crypto.deriveKey(from: root, purpose: "wxkeeper encryption")
            counts[purpose] = candidates.count { Self.decryptsToText($0, key: key) }
        }
        return counts.filter { $0.value > 0 }
    }

    private static func decryptsToText(_ bytes: [UInt8], key: [UInt8]) -> Bool {
        // GCM's key stream is the encrypted nonce and counter. One block of CBC with a zero IV computes the same.
        let zeros = [UInt8](repeating: 0, count: Crypto.blockSize)
        let nonce = Array(bytes.prefix(nonceBytes))
        // The counter for the first block of data is 2.
        let stream = [2, 3].flatMap { (counter: UInt8) in
            Crypto.encryptCBC(nonce + [0, 0, 0, counter], key: key, iv: zeros)
        }
        return zip(bytes.dropFirst(nonceBytes), stream).allSatisfy { cipherByte, keyByte in
            let byte = cipherByte ^ keyByte
            return byte.isVisible || " \t\n".utf8.contains(byte)
        }
    }
}
