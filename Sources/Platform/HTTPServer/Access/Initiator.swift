/// What triggered a request, judging by its headers.
///
/// This matters because a browser adds the console's password to a request no matter which site triggered it.
package enum Initiator: Sendable {
    /// A program, the console itself, or a user who typed the URL.
    case caller
    /// The browser reports that a page on another site triggered the request.
    case otherSite
    /// The request has no browser headers, but the body is not JSON.
    ///
    /// A page can hide its origin, but its forms cannot send JSON.
    case possibleForm
}
