/// A credential as the configuration asks for it.
package struct CredentialSpec: Hashable, Sendable {
    package var id: CredentialID
    package var tokenType: TokenType
    /// A fingerprint of the app's own server and, for WeCom, its corpid and secret; nil if the appid says it all.
    ///
    /// A reload can point the same app at another account, whose callers must not get the previous account's token.
    var account: Fingerprint?

    package init(id: CredentialID, tokenType: TokenType, account: Fingerprint? = nil) {
        self.id = id
        self.tokenType = tokenType
        self.account = account
    }
}
