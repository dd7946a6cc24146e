extension FuzzTarget {
    /// Valid inputs for the fuzzer to start from.
    var seeds: [String] {
        switch self {
        case .parameters:
            [
                "appid=wx1&secret=a%2Bb+c&grant_type=client_credential",
                #"{"appid":"wx1","force_refresh":true}"#,
                "--b\r\nContent-Disposition: form-data; name=\"appid\"\r\n\r\nwx1\r\n--b--\r\n",
            ]
        case .gatewayTarget:
            [
                "/cgi-bin/message/custom/send?access_token=key&from_appid=wx1",
                "/sns/jscode2session?appid=wx1&js_code=a%20b",
                "//cgi-bin/clear_quota/",
            ]
        case .gatewayBody:
            [
                "secret=k3b9x7q2m5w8r4t6&a=%2F",
                #"{"token":["wxk_0123456789abcdefghijklmnopqr","wxk_/123456789abcdefghijklmnopqr"],"text":"hello"}"#,
            ]
        case .json:
            [#"{"a":"b\n\u00e9\ud83d\ude00","c":-1.5e3,"d":[{"e":null}],"f":true}"#, #"{"ids":["a","b"]}"#]
        case .callback:
            [
                """
                <xml><ToUserName><![CDATA[gh_a]]></ToUserName><MsgType>event</MsgType><Event>subscribe</Event>\
                <Content><![CDATA[hello]]></Content><Encrypt><![CDATA[QUJD+/==]]></Encrypt></xml>
                """,
                #"{"ToUserName":"gh_a","MsgType":"text","Encrypt":"QUJD\/w=="}"#,
            ]
        case .callbackCipher:
            ["sixteen randoms.\0\0\0\u{5}hellowx1\u{4}\u{4}\u{4}\u{4}"]
        case .configuration:
            [Self.configurationSeed]
        case .redisReply:
            [Self.tickSeed.split(separator: " ").map { $0 + "\r\n" }.joined()]
        case .redisRecord:
            [Self.recordSeed, Self.memberSeed]
        case .weChatReply:
            [
                #"{"access_token":"token","expires_in":7200}"#,
                #"{"errcode":40164,"errmsg":"invalid ip 192.0.2.1 ipv6 ::ffff:192.0.2.1, rid: 6aac005a-01bfdbee-79769285"}"#,
                #"{"errcode":12345,"errmsg":"odd fault, hint: [1576065934_28_e0fae07666aa6463]"}"#,
            ]
        }
    }

    static let configurationSeed = """
        cluster:
          name: prod
          redis: redis://:${S}@127.0.0.1:6379/0
          secret: { value: the-secret-of-the-cluster }
          lease: { ttl: 3s }
        node: { id: a, listen: '127.0.0.1:2130' }
        wechat: { timeout: 3s, proxy: 'http://127.0.0.1:3128' }
        apps:
          - appid: wx1
            secret: { env: S }
            tickets: [jsapi]
            js-domains: [shop.example.com]
            callback: { token: { value: AAAAA }, mode: plain, subscribers: [{ id: crm, url: 'http://127.0.0.1/' }] }
          - { appid: hr, kind: wecom, corpid: ww1, secret: { env: S } }
        clients:
          - { id: shop, key: { env: S }, apps: [wx1], can: [read, call], from: [10.0.0.0/8] }
        """

    /// A tick reply with one node, one change and one record.
    ///
    /// Spaces stand in for CRLFs.
    private static let tickSeed = """
        *4 :1000 +run +replication \
        *8 :1 :2 $1 7 +holder *1 *3 +a :5 +member *1 +wx1#jsapi :9 *1 *6 :5 +credential $-1 :1 :5805 :1
        """

    private static let recordSeed = """
        {"call": {"id": 1, "window": [0, 1000000000000000000]}, "isInDoubt": true, "version": 5,
         "credential": {"account": "aa", "cause": "due", "earlier": ["ee"], "epoch": 3, "expiresAt": {"nanoseconds": 9},
           "fetchedAt": {"nanoseconds": 8}, "fingerprint": "ff", "lifetime": [0, 1000000000000000000],
           "token": {"secret": "t"}, "tokenType": {"ticket": {"_0": "wx_card"}}, "version": 5}}
        """

    private static let memberSeed = """
        {"address": "http://a", "appsDigest": 4, "callWindow": [0, 1000000000000000000], "hasProvisional": true,
         "incarnation": 2, "mayLead": true, "name": "a",
         "acceptedApps": ["wx1"], "failingChecks": ["disk"], "faults": ["wechat", "address"], "hasToken": true,
         "isDraining": false, "isReady": true, "leader": "b", "passingChecks": ["redis"], "rejectedApps": ["wx2"],
         "appCount": 1, "unreachablePeers": ["c"], "problems": [], "tickedAt": {"nanoseconds": 6}}
        """
}
