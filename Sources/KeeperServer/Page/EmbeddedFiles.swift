import Basics
import FoundationEssentials
import HTTPTypes
import HummingbirdCore
import KeeperHTTP

/// The files that are compiled into the program, as responses.
enum EmbeddedFiles {
    static let openAPI = Response(PackageResources.openapi_yaml, type: "application/yaml")

    /// One self-contained file, whose policy admits its own style and script by their hashes and nothing else.
    static let statusPage: Response = {
        let style = PackageResources.page_css
        let script = PackageResources.page_js
        let html = PackageResources.page_html.replacing("{{css}}".utf8, with: style).replacing(
            "{{js}}".utf8,
            with: script
        )

        var response = Response(html, type: "text/html; charset=utf-8")
        response.headers[.contentSecurityPolicy] = """
            default-src 'none'; style-src \(hashSource(of: style)); script-src \(hashSource(of: script)); \
            connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; \
            require-trusted-types-for 'script'
            """
        return response
    }()

    private static func hashSource(of file: [UInt8]) -> String {
        "'sha256-\(Data(Crypto.sha256(file)).base64EncodedString())'"
    }
}
