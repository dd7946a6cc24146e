/// Test vectors: the examples in WeChat's and WeCom's documentation, one from WxJava's tests, and one of our own.
struct Vector {
    static let weChatKey = String(repeating: "A", count: 43)
    static let weComKey = "jWmYm7qr5nMoAUwZRjGtBxmz3KA1tkAj3ykkR6q2B2C"
    static let all = [safePush, reply, platformPush, weComCheck, weComPush, chinese, fullPadding]

    let aesKey: String
    let receiver: String
    let random: String
    let message: String
    let ciphertext: String

    /// A push in safe mode, as JSON.
    static let safePush = Vector(
        aesKey: weChatKey,
        receiver: "wxba5fad812f8e6fb9",
        random: "a8eedb185eb2fecf",
        message: """
            {"ToUserName":"gh_97417a04a28d","FromUserName":"o9AgO5Kd5ggOC-bXrbNODIiE3bGY","CreateTime":17141\
            12445,"MsgType":"event","Event":"debug_demo","debug_str":"hello world"}
            """,
        ciphertext: """
            +qdx1OKCy+5JPCBFWw70tm0fJGb2Jmeia4FCB7kao+/Q5c/ohsOzQHi8khUOb05JCpj0JB4RvQMkUyus8TPxLKJGQqcvZqzD\
            pVzazhZv6JsXUnnR8XGT740XgXZUXQ7vJVnAG+tE8NUd4yFyjPy7GgiaviNrlCTj+l5kdfMuFUPpRSrfMZuMcp3Fn2Pede2I\
            uQrKEYwKSqFIZoNqJ4M8EajAsjLY2km32IIjdf8YL/P50F7mStwntrA2cPDrM1kb6mOcfBgRtWygb3VIYnSeOBrebufAlr7F\
            9mFUPAJGj04=
            """
    )

    /// A reply, with one byte of padding.
    static let reply = Vector(
        aesKey: weChatKey,
        receiver: "wxba5fad812f8e6fb9",
        random: "707722b803182950",
        message: #"{"demo_resp":"good luck"}"#,
        ciphertext: "ELGduP2YcVatjqIS+eZbp80MNLoAUWvzzyJxgGzxZO/5sAvd070Bs6qrLARC9nVHm48Y4hyRbtzve1L32tmxSQ=="
    )

    /// A push to a third-party platform, as XML.
    static let platformPush = Vector(
        aesKey: weChatKey,
        receiver: "wx134c8103faa5a59e",
        random: "1205899eaf019bbd",
        message: """
            <xml><ToUserName><![CDATA[gh_97417a04a28d]]></ToUserName>
            <FromUserName><![CDATA[o9AgO5Kd5ggOC-bXrbNODIiE3bGY]]></FromUserName>
            <CreateTime>1715943329</CreateTime>
            <MsgType><![CDATA[event]]></MsgType>
            <Event><![CDATA[debug_demo]]></Event>
            <debug_str><![CDATA[hello world]]></debug_str>
            </xml>
            """,
        ciphertext: """
            D7yzvUNAL930rd28wf21s4hvXhz0L6Uit/p2Di6C5DHyYGpEgdBRnKjBec34JwoQXicwaZC7fOVihW80F4VtsdvE//1vr7oA\
            bqjDv8KenVp+ajKYpJnyQ4zMRhIC+a31fCVOMC03FfzV/QuC94kBP55a+Za3sJgvAn+ZbsNqZI5DkyuzkhQN8OBqCzFhizGm\
            y0xpM0MEA4agpvE+RuNO1rhHTtuJB5yltw1FiYzecSXJ+y/D2r81VkRn2eYjh2ltsoyfbDR7Is6ookXIFxTfyeNyeHxMeT4K\
            N5WpCDmSbTcUYrbBUlkGLJ9n/rU8YOywma6G7aTb7KZKOqCxgfoUlYEZPk4FUL/TK7ShriFDMVCLyjQJ15Ob++agDWtcxhfU\
            fe6HIoIpRW8mKNBQiY/Jd1svvuskA1wLef1RTtzKfMpagSCX/laZINmdnX4zrF6kIaR9P4xQrWXbsTFHTYe0Mg==
            """
    )

    /// A WeCom URL verification request.
    ///
    /// Its Base64 key has nonzero trailing bits.
    static let weComCheck = Vector(
        aesKey: weComKey,
        receiver: "wx5823bf96d3bd56c7",
        random: "c41b64491c2468d0",
        message: "1616140317555161061",
        ciphertext: "P9nAzCzyDtyTWESHep1vC5X9xho/qYX3Zpb4yKa9SKld1DsH3Iyt3tP3zNdtp+4RPcs8TgAE7OaBO+FZXvnaqQ=="
    )

    /// A push from WeCom.
    static let weComPush = Vector(
        aesKey: weComKey,
        receiver: "wx5823bf96d3bd56c7",
        random: "0960688932c47ef1",
        message: """
            <xml><ToUserName><![CDATA[wx5823bf96d3bd56c7]]></ToUserName>
            <FromUserName><![CDATA[mycreate]]></FromUserName>
            <CreateTime>1409659813</CreateTime>
            <MsgType><![CDATA[text]]></MsgType>
            <Content><![CDATA[hello]]></Content>
            <MsgId>4561255354251345929</MsgId>
            <AgentID>218</AgentID>
            </xml>
            """,
        ciphertext: """
            RypEvHKD8QQKFhvQ6QleEB4J58tiPdvo+rtK1I9qca6aM/wvqnLSV5zEPeusUiX5L5X/0lWfrf0QADHHhGd3QczcdCUpj911\
            L3vg3W/sYYvuJTs3TUUkSUXxaccAS0qhxchrRYt66wiSpGLYL42aM6A8dTT+6k4aSknmPj48kzJs8qLjvd4Xgpue06DOdnLx\
            AUHzM6+kDZ+HMZfJYuR+LtwGc2hgf5gsijff0ekUNXZiqATP7PF5mZxZ3Izoun1s4zG4LUMnvw2r+KqCKIw+3IQH03v+BCA9\
            nMELNqbSf6tiWSrXJB3LAVGUcallcrw8V2t9EL4EhzJWrQUax5wLVMNS0+rUPA3k22Ncx4XXZS9o0MBH27Bo6BpNelZpS+/u\
            h9KsNlY6bHCmJU9p8g7m3fVKn28H3KDYA5Pl/T8Z1ptDAVe0lXdQ2YoyyH2uyPIGHBZZIs2pDBS8R07+qN+E7Q==
            """
    )

    /// A non-ASCII message, to check that the length is in bytes rather than characters.
    static let chinese = Vector(
        aesKey: "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFG",
        receiver: "wxb11529c136998cb6",
        random: "aaaabbbbccccdddd",
        message: "我是中文abcd123",
        ciphertext: "jn1L23DB+6ELqJ+6bruv21Y6MD7KeIfP82D6gU39rmkgczbWwt5+3bnyg5K55bgVtVzd832WzZGMhkP72vVOfg=="
    )

    /// Block-aligned content gets 32 bytes of padding.
    static let fullPadding = Vector(
        aesKey: weChatKey,
        receiver: "wxba5fad812f8e6fb9",
        random: "0123456789abcdef",
        message: "xxxxxxxxxxxxxxxxxxxxxxxxxx",
        ciphertext: """
            uMMzGtqcnpOzXOYBwDQNrTKqq1gfFL9ZipCOy/gYhNsj0EbDiLgmyIpctOWh4+FF28LepmxqkFHWq0/W1HpwVThBvOfqfojR\
            qfSqOCcrXV+fVpED4mak/KZt2gsUJ7hv
            """
    )
}
