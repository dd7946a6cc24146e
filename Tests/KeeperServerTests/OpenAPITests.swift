import HTTPTypes
import TestSupport
import Testing

@testable import HTTPServer
@testable import KeeperConfiguration
@testable import KeeperNode
@testable import KeeperServer
@testable import ServerFixtures

@Suite(.throttled) struct OpenAPITests {
    /// The gateway handles these paths, so they have no route.
    private let loginPaths = ["/sns/jscode2session", "/sns/oauth2/access_token"]

    @Test func `the OpenAPI document matches the route table`() async throws {
        try await TestServer.with { node in
            let text = try await node.get("/openapi.yaml").body
            let paths = try #require(try YAMLParser(Array(text.utf8)).document()["paths"])
            let routes = node.server.http.routes.filter { $0.path != PeerResponder.path }
            #expect(Set(paths.keys) == Set(routes.map(\.path) + loginPaths))

            for route in routes {
                let method = route.method.rawValue.lowercased()
                let operation = try #require(paths[route.path]?[method], "\(route.path)")
                // Only unauthenticated operations override the document's `security`.
                let needsKey = route.audience != .anyone && route.audience != .sdk
                #expect(needsKey == (operation["security"] == nil), "\(route.path)")
                if needsKey {
                    #expect(parameterNames(of: operation) == route.parameters, "\(route.path)")
                }
            }
        }
    }

    private func parameterNames(of operation: YAML) -> [String] {
        let parameters = operation["parameters"]?.items ?? []
        return parameters.compactMap { parameter in
            guard let reference = parameter["$ref"]?.text else { return parameter["name"]?.text }
            return String(reference.trimmingPrefix("#/components/parameters/"))
        }
    }
}

extension YAML {
    fileprivate var keys: [String] {
        guard case .mapping(let members) = content else { return [] }
        return members.map(\.key)
    }

    fileprivate var items: [YAML] {
        guard case .list(let items) = content else { return [] }
        return items
    }

    fileprivate var text: String? {
        guard case .text(let text) = content else { return nil }
        return text
    }

    fileprivate subscript(key: String) -> YAML? {
        guard case .mapping(let members) = content else { return nil }
        return members.first { $0.key == key }?.value
    }
}
