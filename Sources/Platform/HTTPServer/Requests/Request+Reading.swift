import Basics
package import HTTPTypes
package import HummingbirdCore
package import Localization
import NIOCore

extension Request {
    /// The language in which the caller wants to read errors.
    package var language: Language { Language(tag: headers[.acceptLanguage]) }

    /// Whether it has a header by which a browser says which page has caused it.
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

    /// Throws 413 if the head announces a body of more than `maxBytes`, and 415 if the body is compressed.
    package func checkBody(maxBytes: Int) throws(Failure) {
        if let encoding = headers[.contentEncoding], !encoding.equalsIgnoringCase("identity") {
            throw Failure(.unsupportedMediaType, .unsupportedHTTP(name: "Content-Encoding"))
        }
        let announcedBytes = headers[.contentLength].map { Int($0) ?? .max } ?? 0
        guard announcedBytes <= maxBytes else { throw Failure(.contentTooLarge, .bodyTooLarge(maxBytes: maxBytes)) }
    }

    /// The whole body; throws 413 if it has more than `maxBytes`, and 415 if it is compressed.
    package func collectBody(maxBytes: Int) async throws(Failure) -> [UInt8] {
        try checkBody(maxBytes: maxBytes)
        guard let bytes = try? await body.collect(upTo: maxBytes) else {
            throw Failure(.contentTooLarge, .bodyTooLarge(maxBytes: maxBytes))
        }
        return Array(buffer: bytes)
    }

    /// The body of a POST that may have its key there; empty for any other method.
    package func collectUnauthenticatedBody() async throws(Failure) -> [UInt8] {
        guard method == .post else { return [] }
        return try await collectBody(maxBytes: RequestParameters.maxUnauthenticatedBodyBytes)
    }

    /// The members of a JSON body, which may be left out; throws 400 for anything else, or for a member not in `known`.
    package func collectJSON(members known: [String]) async throws(Failure) -> RequestParameters {
        let body = try await collectBody(maxBytes: RequestParameters.maxBodyBytes)
        if body.isEmpty { return RequestParameters() }
        guard let members = RequestParameters(json: body) else {
            throw Failure(.badRequest, .jsonRequired(members: known))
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

    /// A request without any of these never has the initiator `otherSite`.
    package static let browserHeaders: [Self] = [.secFetchSite, .origin, .referer]
}
