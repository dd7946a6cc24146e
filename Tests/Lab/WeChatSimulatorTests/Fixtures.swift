import Basics
import WeChatSimulator

let shop = SimulatedApp(id: "shop", secret: "s")
let desk = SimulatedApp(id: "desk", secret: "d", corporation: "corp")
let door = SimulatedApp(id: "door", secret: "o", corporation: "corp")
let apps = [shop, desk, door]

/// The request path that fetches a classic token for `shop`.
let classicPath = "/cgi-bin/token?grant_type=client_credential&appid=shop&secret=s"

/// The top-level fields of a JSON object, as text.
func fields(of json: String) -> [String: String] {
    var result: [String: String] = [:]
    for field in JSON.fields(json.utf8) ?? [] {
        result[field.name] = field.value
    }
    return result
}
