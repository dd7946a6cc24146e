import Basics
import HTTPServer
import KeeperCore

/// The search text, sort order and page requested from `GET /status`.
struct CredentialSelection {
    struct Page {
        let credentials: [CredentialStatus]
        let listing: StatusDocument.Listing
    }

    /// The values of the `sort` parameter.
    private enum SortKey: String, CaseIterable {
        case state
        case appid
        case timeLeft = "expiry"
        case rotations
    }

    private static let maxSearchBytes = 300
    private static let maxPageNumber = 1_000_000
    private static let maxPageSize = 1000

    /// Part of an appid or a name, or a whole errcode, in lowercase UTF-8.
    private let search: [UInt8]
    private let sortKey: SortKey
    private let pageNumber: Int
    private let pageSize: Int

    /// Parses the query, and throws 400 for an invalid value.
    init(_ query: RequestParameters) throws(APIError) {
        let searchText = String(utf8: (query["search"] ?? "").utf8.prefix(Self.maxSearchBytes))
        search = Array(searchText.lowercased().utf8)
        sortKey = try query.choice("sort", of: SortKey.self) ?? .state
        pageNumber = try query.number("page", max: Self.maxPageNumber) ?? 1
        pageSize = try query.number("limit", max: Self.maxPageSize) ?? Self.maxPageSize
    }

    /// Returns the selected page, or the last page if the number is out of range.
    ///
    /// `alarmed` contains the credentials affected by a problem. A token can be healthy even though its app's calls are
    /// failing.
    func page(
        of credentials: [CredentialStatus],
        alarmed: Set<CredentialID>,
        appName: (CredentialID) -> String?
    ) -> Page {
        let found = credentials.filter { search.isEmpty || matches($0, name: appName($0.id)) }
        let pageCount = max(1, (found.count + pageSize - 1) / pageSize)
        let shownPage = min(pageNumber, pageCount)

        // The credentials come sorted by appid, and grouping keeps their order within a rank.
        let alarmedFirst = found.filter { alarmed.contains($0.id) } + found.filter { !alarmed.contains($0.id) }
        let byRank = Dictionary(grouping: sortKey == .state ? alarmedFirst : found, by: rank)
        let sorted = byRank.sorted { $0.key < $1.key }.flatMap(\.value)
        let shown = sorted.dropFirst((shownPage - 1) * pageSize).prefix(pageSize)

        let listing = StatusDocument.Listing(
            total: credentials.count,
            found: found.count,
            page: shownPage,
            pages: pageCount,
            limit: pageSize
        )
        return Page(credentials: Array(shown), listing: listing)
    }

    private func matches(_ credential: CredentialStatus, name: String?) -> Bool {
        if let errcode = credential.lastFailure?.errcode, search.elementsEqual(String(errcode).utf8) {
            return true
        }
        let text = Array("\(credential.id) \(name ?? "")".lowercased().utf8)
        return text.indices.contains { start in text[start...].starts(with: search) }
    }

    /// A lower rank is listed first.
    private func rank(of credential: CredentialStatus) -> Int {
        switch sortKey {
        case .state: CredentialCondition.allCases.firstIndex(of: credential.state) ?? 0
        case .appid: 0
        // An app without a token has nothing that expires.
        case .timeLeft where credential.isHealthy && credential.left == nil: .max
        case .timeLeft: Int(credential.secondsLeft)
        case .rotations: -credential.rotationsToday
        }
    }
}
