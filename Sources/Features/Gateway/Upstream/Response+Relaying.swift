import Basics
import CurlClient
import HTTPServer
import HTTPTypes
import HummingbirdCore
import NIOCore

extension Response {
    /// These describe WeChat's connection or domain, or we set them ourselves.
    private static let droppedHeaders: Set = [
        "connection", "keep-alive", "proxy-connection", "transfer-encoding", "trailer", "upgrade", "content-length",
        "set-cookie", "alt-svc", "strict-transport-security", "access-control-allow-origin",
        "date", "cache-control", "x-content-type-options", "x-wxkeeper-node",
    ]

    /// WeChat's response, as fast as the caller reads it; if WeChat breaks off, so does the caller's connection.
    init(relaying answer: Upstream.Answer, on connection: Connection, holding slot: Slots.Slot) {
        // A file that somebody uploaded must not run as a script beside the status page.
        var headers: HTTPFields = [.contentSecurityPolicy: "sandbox"]
        for header in answer.start.headers {
            guard let name = HTTPField.Name(header.name), !Self.droppedHeaders.contains(name.canonicalName) else {
                continue
            }
            // NIO sends headers as UTF-8, but a file's name may be in GBK. Escaping loses none of its bytes.
            let value = String(validating: header.value, as: UTF8.self) ?? header.value.percentEncodingNonASCII
            headers.append(HTTPField(name: name, value: value))
        }
        self.init(
            status: HTTPResponse.Status(code: answer.start.status, reasonPhrase: answer.start.reason),
            headers: headers,
            body: Self.body(of: answer, on: connection.channel.eventLoop, holding: slot)
        )
    }

    private static func body(
        of answer: Upstream.Answer,
        on loop: any EventLoop,
        holding slot: Slots.Slot
    ) -> ResponseBody {
        let start = ByteBuffer(bytes: answer.start.body)
        if answer.start.isComplete { return ResponseBody(byteBuffer: start) }

        return ResponseBody(contentLength: answer.start.contentLength) { [rest = answer.rest] writer in
            defer { extendLifetime(slot) }
            try await writer.write(start)
            var isComplete = false
            while !isComplete {
                // `write` only queues for the event loop, so a busy loop would let the whole file pile up.
                try await loop.submit {}.get()
                let part = try await rest.read()
                isComplete = part.isComplete
                try await writer.write(ByteBuffer(bytes: part.body))
            }
            try await writer.finish(nil)
        }
    }
}
