/// WeChat's response, before faults are applied.
enum SimulatedReply {
    case json(OrderedJSON)
    /// A `SimulatedPicture` of the given length.
    case picture(bytes: Int)
    /// An HTTP error without a body.
    case empty(status: Int)
}
