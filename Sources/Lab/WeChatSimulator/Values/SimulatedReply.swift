/// WeChat's response, before any fault distorts it.
enum SimulatedReply {
    case json(OrderedJSON)
    /// A `SimulatedPicture` of that length.
    case picture(bytes: Int)
}
