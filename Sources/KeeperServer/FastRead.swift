import Basics
import Glibc
import KeeperConfiguration
import KeeperCore
import KeeperNode
import NIOCore
import Synchronization

/// Answers a successful `GET /token` on the event loop; everything else, and every failure, is left to the router.
///
/// Answers are rendered from the node's snapshot each time, so there is no cache to invalidate or to grow with the
/// number of apps. A connection only remembers whose key it saw last.
struct FastRead {
    /// The body of the last answer.
    private(set) var body = ByteBuffer()

    private let server: KeeperServer
    private let channel: any Channel
    private var last: (authorization: String, holder: Access.KeyHolder, version: Int)?
    /// The last `X-Forwarded-For`, or its absence, with which `last` passed `from`.
    private var allowedRoute: String??

    init(server: KeeperServer, channel: any Channel) { (self.server, self.channel) = (server, channel) }

    /// Fills `body` and returns the token's epoch, or nil if the router has to answer.
    mutating func answer(_ target: String, _ head: RequestHead, at now: NIODeadline) -> Epoch? {
        guard !head.isFromBrowser, let name = Self.appName(in: target), let holder = holder(of: head),
            let app = name.isEmpty ? server.access.onlyApp(of: holder.client) : AppID(name), holder.client.mayUse(app),
            case .token(let reading) = server.provider.read(app),
            server.limiter.wait(for: holder.client, .reads, at: now) == nil
        else { return nil }
        server.reads.add(1, ordering: .relaxed)
        body.clear()
        body.writeReading(reading, of: app)
        return reading.credential.epoch
    }

    /// The plain appid in `/token?appid=A`, empty for `/token`, or nil for any other target.
    private static func appName(in target: String) -> String? {
        var target = target
        let prefix: StaticString = "/token?appid="
        return target.withUTF8 { bytes in
            let length = min(bytes.count, prefix.utf8CodeUnitCount)
            let name = unsafe UnsafeBufferPointer(rebasing: bytes[length...])
            guard bytes.count == "/token".utf8.count || name.count > 0, let start = bytes.baseAddress,
                unsafe memcmp(start, prefix.utf8Start, length) == 0, unsafe name.allSatisfy({ $0.isUnreserved })
            else { return nil }
            return unsafe String(decoding: name, as: UTF8.self)
        }
    }

    /// Who sends the request, if they may read from where they are.
    private mutating func holder(of head: RequestHead) -> Access.KeyHolder? {
        guard let authorization = head.authorization else { return nil }
        let version = server.accessVersion.load(ordering: .acquiring)
        if last?.version != version || !Self.isEqual(last?.authorization ?? "", authorization) {
            guard let holder = server.access.holder(authorization: authorization), holder.client.can(.read) else {
                return nil
            }
            if last == nil { server.connections.noteKey(on: channel) }
            (last, allowedRoute) = ((authorization, holder, version), nil)
        }
        guard let holder = last?.holder, !holder.hasExpired else { return nil }
        if !holder.client.networks.isEmpty, allowedRoute != .some(head.forwardedFor) {
            let address = server.access.address(of: channel, forwardedFor: head.forwardedFor)
            guard holder.client.mayConnect(from: address) else { return nil }
            allowedRoute = .some(head.forwardedFor)
        }
        return holder
    }

    /// Compares in constant time, because behind a load balancer the previous request was somebody else's.
    private static func isEqual(_ left: String, _ right: String) -> Bool {
        let left = left.utf8.span
        let right = right.utf8.span
        guard left.count == right.count else { return false }
        var difference: UInt8 = 0
        for index in left.indices { difference |= left[index] ^ right[index] }
        return difference == 0
    }
}

extension ByteBuffer {
    /// Writes the answer of `/token` or `/ticket`; `more` is further members, each after a comma.
    mutating func writeReading(_ reading: Reading, of app: AppID, more: String? = nil) {
        writeStaticString(#"{"appid":""#)
        writeEscaped(app.rawValue)
        writeStaticString(reading.credential.line.isTicket ? #"","ticket":""# : #"","access_token":""#)
        writeEscaped(reading.credential.token.secret)
        writeStaticString(#"","expires_in":"#)
        writeDecimal(UInt64(clamping: reading.expiresIn))
        if let more { writeString(more) }
        writeStaticString(reading.isStale ? #","stale":true}"# : "}")
    }

    mutating func writeDecimal(_ number: UInt64) { writeString(String(number)) }

    private mutating func writeEscaped(_ text: String) {
        let bytes = text.utf8.span
        var special: UInt8 = 0
        // No early exit, so that the loop is vectorised.
        for index in bytes.indices {
            let byte = bytes[index]
            special |= byte < 0x20 ? 1 : 0
            special |= byte == UInt8(ascii: "\"") ? 1 : 0
            special |= byte == UInt8(ascii: "\\") ? 1 : 0
        }
        if special == 0 { writeString(text) } else { writeBytes(JSON.encode(text).dropFirst().dropLast()) }
    }
}
