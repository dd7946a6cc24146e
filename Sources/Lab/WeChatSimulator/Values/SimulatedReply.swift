/// What WeChat answers, before a fault distorts it.
enum SimulatedReply {
    case json(OrderedJSON)
    /// A `SimulatedPicture` of that length.
    case picture(bytes: Int)
}
