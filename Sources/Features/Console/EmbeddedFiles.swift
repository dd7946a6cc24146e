import Basics
import FoundationEssentials
import HTTPServer
import HTTPTypes
import HummingbirdCore

/// The files that are compiled into the program, as responses.
enum EmbeddedFiles {
    /// One self-contained file, whose content security policy allows only its own style and script, by their hashes.
    static let consolePage: Response = {
        let style = PackageResources.page_css
        let script = Array(scripts.joined())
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

    /// The page's scripts, which become one module; `main.js` starts the page, so it comes last.
    private static let scripts = [
        PackageResources.dom_js,
        PackageResources.format_js,
        PackageResources.requests_js,
        PackageResources.route_js,
        PackageResources.widgets_js,
        PackageResources.dialog_js,
        PackageResources.permissions_js,
        PackageResources.banner_js,
        PackageResources.chart_js,
        PackageResources.usage_js,
        PackageResources.history_js,
        PackageResources.login_js,
        PackageResources.overview_js,
        PackageResources.apps_js,
        PackageResources.appForms_js,
        PackageResources.clients_js,
        PackageResources.keys_js,
        PackageResources.clientForms_js,
        PackageResources.newKey_js,
        PackageResources.calls_js,
        PackageResources.callbacks_js,
        PackageResources.callbackForms_js,
        PackageResources.nodes_js,
        PackageResources.main_js,
    ]

    private static func hashSource(of file: [UInt8]) -> String {
        "'sha256-\(Data(Crypto.sha256(file)).base64EncodedString())'"
    }
}
