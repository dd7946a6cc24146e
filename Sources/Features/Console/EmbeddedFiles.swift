import Basics
import HTTPServer
import HTTPTypes
import HummingbirdCore

/// The console's static files, which are compiled into the program.
enum EmbeddedFiles {
    /// Returns the HTML page, with its style sheet and `loader.js` inlined.
    ///
    /// Imported modules inherit the loader's nonce. The policy does not allow `'self'` for scripts, because the gateway
    /// serves files from WeChat on the same origin.
    static func consolePage() -> Response {
        let nonce = Crypto.randomBytes(16).hex
        let html = Array(htmlAroundNonces.joined(separator: nonce.utf8))

        var response = Response(html, type: "text/html; charset=utf-8")
        response.headers[.contentSecurityPolicy] = """
            default-src 'none'; style-src 'nonce-\(nonce)'; script-src 'nonce-\(nonce)'; \
            connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; \
            require-trusted-types-for 'script'
            """
        return response
    }

    /// Returns the JavaScript module at a path.
    ///
    /// - Throws: 404 if the module is unknown or belongs to a different version.
    static func module(at path: String) throws(APIError) -> Response {
        guard let module = modules.first(where: { path == "/console/\(version)/\($0.key)" }) else {
            throw APIError(.notFound, .unknownPath(suggestion: nil))
        }
        var response = Response(module.value, type: "text/javascript; charset=utf-8")
        response.headers[.cacheControl] = "max-age=31536000, immutable"
        return response
    }

    /// A hash of all modules.
    ///
    /// It is included in their URLs so that a browser never mixes two releases.
    private static let version = Crypto.sha256(modules.flatMap(\.value)).prefix(8).hex

    private static let htmlAroundNonces: [ArraySlice<UInt8>] = PackageResources.page_html
        .replacing("{{version}}".utf8, with: version.utf8)
        .replacing("{{modules}}".utf8, with: modules.map(\.key).joined(separator: " ").utf8)
        .replacing("{{js}}".utf8, with: PackageResources.loader_js)
        .replacing("{{css}}".utf8, with: PackageResources.page_css)
        .split(separator: "{{nonce}}".utf8)

    private static let modules: KeyValuePairs<String, [UInt8]> = [
        "Parts/chart.js": PackageResources.chart_js,
        "Parts/dialog.js": PackageResources.dialog_js,
        "Parts/dom.js": PackageResources.dom_js,
        "Parts/format.js": PackageResources.format_js,
        "Parts/history.js": PackageResources.history_js,
        "Parts/labels.js": PackageResources.labels_js,
        "Parts/language.js": PackageResources.language_js,
        "Parts/permissions.js": PackageResources.permissions_js,
        "Parts/render.js": PackageResources.render_js,
        "Parts/requests.js": PackageResources.requests_js,
        "Parts/route.js": PackageResources.route_js,
        "Parts/status.js": PackageResources.status_js,
        "Parts/usage.js": PackageResources.usage_js,
        "Parts/widgets.js": PackageResources.widgets_js,
        "Shell/banner.js": PackageResources.banner_js,
        "Shell/login.js": PackageResources.login_js,
        "Shell/main.js": PackageResources.main_js,
        "Views/appForms.js": PackageResources.appForms_js,
        "Views/apps.js": PackageResources.apps_js,
        "Views/audit.js": PackageResources.audit_js,
        "Views/callbackForms.js": PackageResources.callbackForms_js,
        "Views/callbacks.js": PackageResources.callbacks_js,
        "Views/calls.js": PackageResources.calls_js,
        "Views/clientForms.js": PackageResources.clientForms_js,
        "Views/clients.js": PackageResources.clients_js,
        "Views/keys.js": PackageResources.keys_js,
        "Views/newKey.js": PackageResources.newKey_js,
        "Views/nodes.js": PackageResources.nodes_js,
        "Views/overview.js": PackageResources.overview_js,
    ]
}
