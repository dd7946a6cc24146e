/// Who has caused a request, as far as its headers tell.
///
/// It matters because a browser adds the status page's password to a request whichever site has caused it.
package enum Initiator: Sendable {
    /// A program, our own page, or somebody who has typed the address.
    case caller
    /// The browser says that another site's page has caused it.
    case otherSite
    /// Nothing names a page, but the body is not JSON. A page can hide where it is, but its forms cannot send JSON.
    case possibleForm
}
