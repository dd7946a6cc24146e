import Basics
package import HTTPTypes
package import HummingbirdCore
package import Localization
import NIOCore

extension Request {
    /// The caller's preferred language for error messages.
    package var language: Language { Language(tag: headers[.acceptLanguage]) }

    /// Whether the request has a header that browsers use to identify the page that triggered it.
    package var hasBrowserHeader: Bool { HTTPField.Name.browserHeaders.contains(where: headers.contains) }

    package var initiator: Initiator {
        guard hasBrowserHeader else {
            let looksLikeForm = headers[.contentType]?.hasPrefix("application/json") == false
            return looksLikeForm ? .possibleForm : .caller
        }
        return isFromOwnSite ? .caller : .otherSite
    }

    private var isFromOwnSite: Bool {
        if let site = headers[.secFetchSite] {
            return site == "same-origin" || site == "none"
        }
        // Over plain HTTP, browsers send no Sec-Fetch-Site.
        guard let page = headers[.origin] ?? headers[.referer] else { return false }
        return URLParts(page)?.hosts.lowercased() == head.authority?.lowercased()
    }

    /// Throws 413 if `Content-Length` exceeds `maxBytes`, or 415 if the body is compressed.
    package func checkBody(maxBytes: Int) throws(APIError) {
        if let encoding = headers[.contentEncoding], !encoding.equalsIgnoringCase("identity") {
            throw APIError(.unsupportedMediaType, .unsupportedHTTP(name: "Content-Encoding"))
        }
        let announcedBytes = headers[.contentLength].map { Int($0) ?? .max } ?? 0
        guard announcedBytes <= maxBytes else { throw APIError(.contentTooLarge, .bodyTooLarge(maxBytes: maxBytes)) }
    }

    /// Reads the whole body, and throws 413 if it exceeds `maxBytes` or 415 if it is compressed.
    package func collectBody(maxBytes: Int) async throws(APIError) -> [UInt8] {
        try checkBody(maxBytes: maxBytes)
        guard let bytes = try? await body.collect(upTo: maxBytes) else {
            throw APIError(.contentTooLarge, .bodyTooLarge(maxBytes: maxBytes))
        }
        return Array(buffer: bytes)
    }

    /// Reads a small POST body before authentication, since it may contain the key.
    ///
    /// Returns an empty array for other methods.
    package func collectUnauthenticatedBody() async throws(APIError) -> [UInt8] {
        guard method == .post else { return [] }
        return try await collectBody(maxBytes: RequestParameters.maxUnauthenticatedBodyBytes)
    }

    /// Reads the members of an optional JSON body.
    /// - Throws: 400 if the body is not a JSON object, or has a member that is repeated or not in `known`.
    package func collectJSON(members known: [String]) async throws(APIError) -> RequestParameters {
        let body = try await collectBody(maxBytes: RequestParameters.maxBodyBytes)
        if body.isEmpty { return RequestParameters() }
        guard let members = RequestParameters(json: body) else {
            throw APIError(.badRequest, .jsonRequired(members: known))
        }
        try members.check(against: known)
        return members
    }
}

extension HTTPField.Name {
    package static let forwarded = Self("Forwarded")!
    package static let secFetchSite = Self("Sec-Fetch-Site")!
    package static let xForwardedFor = Self("X-Forwarded-For")!
    package static let xRealIP = Self("X-Real-IP")!

    /// The headers that browsers use to identify the originating page.
    ///
    /// A request with none of them is never treated as `otherSite`.
    package static let browserHeaders: [Self] = [.secFetchSite, .origin, .referer]
}
