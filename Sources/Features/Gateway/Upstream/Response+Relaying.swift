import Basics
import CurlClient
import HTTPServer
import HTTPTypes
import HummingbirdCore
import NIOCore

extension Response {
    /// Headers that describe WeChat's connection or domain, or that we set ourselves.
    private static let droppedHeaders: Set = [
        "connection", "keep-alive", "proxy-connection", "transfer-encoding", "trailer", "upgrade", "content-length",
        "set-cookie", "alt-svc", "strict-transport-security", "access-control-allow-origin",
        "date", "cache-control", "vary", "content-security-policy", "x-content-type-options", "x-wxkeeper-node",
    ]

    /// Streams WeChat's response to the caller with backpressure.
    ///
    /// If WeChat aborts the response, the caller's connection is aborted too.
    init(relaying response: Upstream.PartialResponse, on connection: Connection, holding slot: Slots.Slot) {
        var headers = HTTPFields()
        for header in response.start.headers {
            guard let name = HTTPField.Name(header.name), !Self.droppedHeaders.contains(name.canonicalName) else {
                continue
            }
            // NIO sends headers as UTF-8, but a file name may be in GBK. Percent-encoding preserves its bytes.
            let value = String(validating: header.value, as: UTF8.self) ?? header.value.percentEncodingNonASCII
            headers.append(HTTPField(name: name, value: value))
        }
        self.init(
            status: HTTPResponse.Status(code: response.start.status, reasonPhrase: response.start.reason),
            headers: headers,
            body: Self.body(of: response, on: connection.channel.eventLoop, holding: slot)
        )
    }

    private static func body(
        of response: Upstream.PartialResponse,
        on loop: any EventLoop,
        holding slot: Slots.Slot
    ) -> ResponseBody {
        let start = ByteBuffer(bytes: response.start.body)
        if response.start.isComplete { return ResponseBody(byteBuffer: start) }

        return ResponseBody(contentLength: response.start.contentLength) { [rest = response.rest] writer in
            defer { extendLifetime(slot) }
            try await writer.write(start)
            var isComplete = false
            while !isComplete {
                // `write` only queues work for the event loop. Wait for the loop, or the whole file could pile up in
                // memory while it is busy.
                try await loop.submit {}.get()
                let part = try await rest.read()
                isComplete = part.isComplete
                try await writer.write(ByteBuffer(bytes: part.body))
            }
            try await writer.finish(nil)
        }
    }
}
