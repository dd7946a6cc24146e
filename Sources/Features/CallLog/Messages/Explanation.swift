package import Localization

/// What a failure in the call log means, and what to do about it.
package enum Explanation {
    /// Explains a common WeChat or WeCom errcode, or returns nil for any other code.
    ///
    /// The explanations are based on the official return code lists and API reference.
    package static func of(errcode: Int) -> Localized? {
        switch errcode {
        // General.
        case -1:
            Localized(
                en: "WeChat was busy; try again in a moment",
                zh: "微信系统繁忙，请稍后重试"
            )
        case 40_001, 40_014, 42_001:
            Localized(
                en: """
                    WeChat rejected the token, and the call could not be retried with a new one. Check whether another \
                    program fetches this app's tokens. If the call used a user's token, ask the user to log in again
                    """,
                zh: """
                    微信拒绝了 token，且没能换新后重试，请排查是否有其他程序在获取这个应用的 token。\
                    如果用的是用户的网页授权 token，请让用户重新授权
                    """
            )
        case 40_013:
            Localized(
                en: """
                    the appid is invalid or does not match the account; check the appid in the request and in the \
                    configuration
                    """,
                zh: "appid 不正确，或者与本次调用的账号不符，请核对请求和配置里的 appid"
            )
        case 40_066:
            Localized(
                en: "WeChat has no such path; check its spelling and the program's base URL",
                zh: "微信没有这个接口，请检查路径拼写和程序里配置的接口地址"
            )
        case 40_097:
            Localized(
                en: "a parameter is invalid; check the request against the API's documentation",
                zh: "参数有误，请对照该接口的文档检查请求"
            )
        case 40_125:
            Localized(
                en: "the AppSecret is wrong and may have been reset; run `wxkeeper app set-secret APPID`",
                zh: "AppSecret 不正确，可能已被重置，请执行 `wxkeeper app set-secret APPID`"
            )
        case 40_164, 45_035, 61_004:
            Localized(
                en: """
                    the node's public address is not on the account's IP allow-list; add the address shown in the alarm
                    """,
                zh: "节点的出口 IP 不在账号的 IP 白名单里，请把告警中的地址加进去"
            )
        case 41_001:
            Localized(
                en: "access_token is missing; check how the program builds the URL",
                zh: "请求缺少 access_token，请检查程序拼接的 URL"
            )
        case 43_001, 43_002:
            Localized(
                en: "the HTTP method is wrong: 43001 requires GET, and 43002 requires POST",
                zh: "请求方法不对：43001 要求用 GET，43002 要求用 POST"
            )
        case 44_002:
            Localized(
                en: "the POST body is empty; check that the program sends one",
                zh: "POST 请求体为空，请检查程序是否发送了请求体"
            )
        case 47_001:
            Localized(
                en: "the body is not the JSON that this API expects; check its syntax and field types",
                zh: "请求体不是该接口要求的 JSON，请检查格式和字段类型"
            )
        case 48_001:
            Localized(
                en: """
                    the account is not authorized to use this API; check its type, verification status and permissions \
                    in WeChat's console
                    """,
                zh: "账号没有该接口的权限，请到微信后台确认账号类型、认证状态和接口权限"
            )
        case 48_004:
            Localized(
                en: "WeChat has blocked this API for the account; see the notices in WeChat's console for the reason",
                zh: "该接口已被微信封禁，原因见微信后台的通知"
            )
        case 50_002:
            Localized(
                en: "the account is restricted, frozen or closed; see the notices in WeChat's console",
                zh: "账号受限、被冻结或已注销，请查看微信后台的通知"
            )

        // Quotas.
        case 45_009:
            Localized(
                en: """
                    the quota for this path is used up; check the usage to see which client made the most calls. The \
                    quota resets at midnight Beijing time, or you can reset it in WeChat's console. WeCom quotas \
                    usually reset after a minute or an hour
                    """,
                zh: """
                    该接口的调用额度已用完，可在用量里查看谁调用最多。北京时间零点恢复，\
                    也可以到微信后台清零；企业微信一般在一分钟或一小时后恢复
                    """
            )
        case 45_011:
            Localized(
                en: """
                    too many calls in one minute (counted per user for logins); reduce the rate and try again in a \
                    minute
                    """,
                zh: "一分钟内调用过于频繁（登录接口按单个用户计算），请降低频率，下一分钟再试"
            )
        case 45_028:
            Localized(
                en: "the account has no mass messages left; wait for the next day or month",
                zh: "群发次数已用完，请等次日或下月恢复"
            )
        case 45_033:
            Localized(
                en: "too many concurrent calls to WeCom; reduce the concurrency",
                zh: "企业微信接口的并发数超限，请降低并发"
            )

        // Users and messages.
        case 40_003:
            Localized(
                en: "the openid (userid for WeCom) does not belong to this app; use the one that this app received",
                zh: "openid（企业微信为 userid）不属于这个应用，不同应用的 openid 不能混用，请使用本应用获取的 openid"
            )
        case 40_008:
            Localized(
                en: "the message type is unknown; check msgtype",
                zh: "消息类型不合法，请检查 msgtype"
            )
        case 43_004:
            Localized(
                en: "the user does not follow the account; stop sending to this user",
                zh: "用户没有关注公众号，请不要再给该用户发送"
            )
        case 43_019:
            Localized(
                en: "the user is on the account's blacklist; remove the user from it, or stop sending",
                zh: "用户在公众号的黑名单里，请先移出黑名单，或者停止发送"
            )
        case 44_004:
            Localized(
                en: "the message text is empty; check the content field",
                zh: "消息内容为空，请检查 content"
            )
        case 45_002:
            Localized(
                en: "the message is too long; shorten or split it",
                zh: "消息内容过长，请缩短或拆分"
            )
        case 45_015:
            Localized(
                en: """
                    the time window for sending this user a customer service message has closed; use a template or \
                    subscription message
                    """,
                zh: "用户近期没有互动，已超出客服消息的发送时限，请改用模板消息或订阅消息"
            )
        case 45_047:
            Localized(
                en: """
                    the limit on customer service messages to this user has been reached; wait until the user sends \
                    another message
                    """,
                zh: "给该用户的客服消息条数已达上限，要等用户再次互动后才能发送"
            )
        case 46_004:
            Localized(
                en: "there is no such user; check the id",
                zh: "用户不存在，请检查用户 ID"
            )
        case 48_002:
            Localized(
                en: """
                    the user has turned off messages from the account; stop sending to this user. For WeCom, the app \
                    is not authorized to use this API; grant it access in WeCom's console
                    """,
                zh: "用户关闭了公众号的消息接收，请停止发送；在企业微信里表示应用无权调用该接口，请到管理后台授权"
            )

        // Template and subscription messages.
        case 40_036, 40_037:
            Localized(
                en: """
                    the template was deleted or belongs to another account; use one that WeChat's console lists for \
                    this app, and update the program's template_id
                    """,
                zh: "template_id 无效，模板可能已被删除，或者属于其他账号，请到微信后台选用本账号的模板，并更新程序里的 template_id"
            )
        case 40_165, 41_030:
            Localized(
                en: "the Mini Program has no such page; use a page from the released version, without a leading slash",
                zh: "小程序页面路径不正确：页面必须已经发布，路径开头不要加斜杠"
            )
        case 43_101:
            Localized(
                en: """
                    the user has not subscribed to this message, or the subscription is used up; ask the user to \
                    subscribe again
                    """,
                zh: "用户没有订阅这条消息，或者订阅次数已用完，需要重新请求用户订阅"
            )
        case 43_108:
            Localized(
                en: "two messages were sent to the same user concurrently; send them one at a time",
                zh: "同时给同一个用户发送了多条消息，请改为逐条发送"
            )
        case 47_003:
            Localized(
                en: """
                    a value is not valid for its template field; check the length and character limits for the type of \
                    field named in WeChat's errmsg
                    """,
                zh: "模板参数不符合字段的要求，errmsg 里有字段名，请按字段类型检查长度和字符"
            )

        // Media and menus.
        case 40_004, 40_005, 40_113:
            Localized(
                en: "the file type is not supported; check the type parameter and the file extension",
                zh: "文件类型不支持，请检查 type 参数和文件扩展名"
            )
        case 40_006, 40_009, 45_001:
            Localized(
                en: "the file is empty or too large for its type; check its size",
                zh: "文件为空或超过了该类型的大小限制，请检查文件"
            )
        case 40_007:
            Localized(
                en: """
                    the media_id is invalid; upload the file again. Temporary media expire after three days and cannot \
                    be shared between accounts
                    """,
                zh: "media_id 无效：临时素材只保留 3 天，且不能跨账号使用，请重新上传"
            )
        case 41_005:
            Localized(
                en: "the upload has no file; send multipart/form-data with a part named media that has a file name",
                zh: "没有收到文件，请用 multipart/form-data 上传，字段名为 media，并带上文件名"
            )
        case 40_016, 40_018:
            Localized(
                en: "the menu has too many buttons, or a name that is too long; shorten it",
                zh: "菜单按钮的个数或名称长度超限，请精简"
            )
        case 46_003:
            Localized(
                en: "no menu has been created through the API for this account; create one first",
                zh: "没有通过接口创建过菜单，请先创建"
            )

        // Logins and content.
        case 40_029:
            Localized(
                en: """
                    the code is invalid, expired or from another app; check that the front end and back end use the \
                    same appid, and get a new code
                    """,
                zh: "code 无效、已过期或属于其他应用，请确认前后端的 appid 一致，并重新获取 code"
            )
        case 40_163:
            Localized(
                en: "the code has already been used; check for duplicate requests",
                zh: "code 已被使用过，请排查是否重复提交"
            )
        case 40_226:
            Localized(
                en: """
                    WeChat blocked the login because it considers the user high-risk, which your program cannot \
                    override
                    """,
                zh: "微信判定该用户为高风险用户，已拦截登录，程序无需处理"
            )
        case 41_008:
            Localized(
                en: "the code is missing; check what the front end sends",
                zh: "请求缺少 code，请检查前端传来的参数"
            )
        case 42_003:
            Localized(
                en: "the code has expired; exchange it within five minutes",
                zh: "code 已过期，请在 5 分钟内使用"
            )
        case 40_030, 42_002:
            Localized(
                en: "the user's refresh_token is invalid or has expired; ask the user to authorize again",
                zh: "用户的 refresh_token 无效或已过期，请让用户重新授权"
            )
        case 87_009:
            Localized(
                en: "the signature does not match the user's session_key; ask the user to log in again",
                zh: "签名与用户的 session_key 不符，请让用户重新登录"
            )
        case 87_014:
            Localized(
                en: "WeChat flagged the content as risky; do not publish it",
                zh: "内容含有违法违规信息，请不要发布"
            )

        // WeCom.
        case 40_056:
            Localized(
                en: "the agentid does not match this app; use the one that belongs to the app's secret",
                zh: "agentid 不正确，请使用与该应用 secret 对应的 agentid"
            )
        case 60_011:
            Localized(
                en: "the member, department or tag is not visible to the app; extend the app's visible range",
                zh: "成员、部门或标签不在应用的可见范围内，请到企业微信后台调整"
            )
        case 60_020:
            Localized(
                en: "the node's public address is not one of the app's trusted IPs; add the address shown in the alarm",
                zh: "节点的出口 IP 不在应用的可信 IP 里，请把告警中的地址加进去"
            )
        case 60_111:
            Localized(
                en: "there is no member with this userid; correct it, or remove it if the member has left",
                zh: "userid 不存在，请核对；如果成员已离职，请从名单中移除"
            )
        case 81_013:
            Localized(
                en: "all recipients are invalid or outside the app's visible range; check touser, toparty and totag",
                zh: "接收人全部无效或不在应用的可见范围内，请检查 touser、toparty 和 totag"
            )
        case 84_061:
            Localized(
                en: "this person is not an external contact of the member; fetch the member's contacts again",
                zh: "该用户不是成员的外部联系人，好友关系可能已被删除，请重新获取客户列表"
            )
        case 93_000:
            Localized(
                en: "the group robot's key is wrong, or the robot was removed; copy its URL again",
                zh: "群机器人的 key 无效，或者机器人已被移除，请重新复制 webhook 地址"
            )
        default:
            nil
        }
    }

    /// Explains an HTTP error that came without an errcode.
    static func of(status: Int) -> Localized {
        guard status >= 500 else {
            return Localized(
                en: "check the path, and any proxy between the nodes and WeChat",
                zh: "请检查请求路径，以及节点与微信之间的代理"
            )
        }
        return Localized(
            en: """
                check any proxy between the nodes and WeChat. Otherwise WeChat itself is failing: wait for it to \
                recover, and check whether a call took effect before you retry it
                """,
            zh: "请检查节点与微信之间的代理。如果不是代理的问题，就是微信自身故障，请等待恢复，重发前先确认调用是否已经生效"
        )
    }
}
