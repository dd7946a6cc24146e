internal import HTTPTypes
internal import JSONReading
internal import NIOCore

/// The JSON body that an endpoint takes.
struct JSONForm<Fields: Decodable & Sendable>: Sendable {
    /// An example, for a caller that sends something else.
    let example: String

    /// A form whose `example` goes on after "the body must be JSON, ".
    init(_ example: String) { self.example = example }

    /// What the body says.
    func fields(in body: ByteBuffer) throws(RequestFailure) -> Fields {
        do {
            return try JSONReader.read(from: body.readableBytesView)
        } catch {
            throw RequestFailure(.badRequest, "the body must be JSON, \(example)")
        }
    }
}
