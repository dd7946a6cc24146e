package import Basics
package import Localization

/// Messages shared by all commands.
package enum CommandPhrase {
    package static let warningLabel = Localized(en: "warning: ", zh: "警告：")

    package static let noThreads = Localized(
        en: """
            cannot start a thread: upgrade Docker to 20.10.10 or later (older ones block clone3), \
            or raise the process limit
            """,
        zh: "无法创建线程：请把 Docker 升级到 20.10.10 或更高版本（旧版本会拦截 clone3），或调高进程数上限"
    )

    /// Attributes an error to an option, such as `--id`, or to an environment variable.
    package static func invalidValue(in option: String, _ reason: Localized) -> Localized {
        Localized(en: "\(option): \(reason)", zh: "\(option): \(reason)")
    }

    package static let nameRule = Localized(
        en: "use up to 64 letters, digits, dots, dashes or underscores",
        zh: "只能使用字母、数字、点、横线和下划线，最多 64 个字符"
    )

    /// Quotes Redis's reply on a separate line, after our own error message.
    package static func redisReply(_ reply: String) -> Localized {
        Localized(en: "\n  Redis replied: \(verbatim: reply)", zh: "\n  Redis 的原始报错：\(verbatim: reply)")
    }

    package static func clusterHasOtherSecret(name: String) -> Localized {
        Localized(
            en: "Redis already has a cluster `\(name)` with a different secret.",
            zh: "Redis 里已有名为 `\(name)` 的集群，但集群密钥不同。"
        )
    }

    // MARK: Files

    package static func cannotWrite(_ path: String, reason: String) -> Localized {
        Localized(en: "cannot write \(verbatim: path): \(reason)", zh: "无法写入 \(verbatim: path)：\(reason)")
    }

    package static func cannotReadSecret(source: String, reason: some Localizable) -> Localized {
        Localized(en: "\(source): cannot read the file: \(reason)", zh: "\(source)：无法读取文件：\(reason)")
    }

    package static func emptySecretFile(source: String) -> Localized {
        Localized(en: "\(source): the file is empty", zh: "\(source)：文件为空")
    }

    static func emptyInput(source: String) -> Localized {
        Localized(en: "\(source): the line on standard input is empty", zh: "\(source)：标准输入为空")
    }

    package static let replaceLostKey = Localized(
        en: "if the key is lost, an admin can issue a new one with `wxkeeper client rotate ID`",
        zh: "如果密钥已丢失，请让管理员用 `wxkeeper client rotate ID` 重新生成"
    )

    package static func malformedSecret(source: String) -> Localized {
        Localized(
            en: "\(source): expected one line of ASCII, without spaces or invisible characters",
            zh: "\(source)：内容应为一行 ASCII 字符，不能有空格或不可见字符"
        )
    }

    // MARK: keygen

    static let appListRule = Localized(
        en: "list appids, such as wx0123456789abcdef, or write all on its own",
        zh: "请填写 appid（如 wx0123456789abcdef），或只填 all"
    )

    package static func newKey(_ key: Secret, entry: String, hasApps: Bool) -> Localized {
        let fillIn = Localized(en: ", and list the program's appids in `apps`", zh: "，并在 `apps` 里填上该程序用到的 appid")
        let nextStep = hasApps ? Localized(verbatim: "") : fillIn
        return Localized(
            en: """
                Give this key to the client. It is shown only once:

                \(key.reveal())

                Add this under `clients:` on every node\(nextStep). Run `wxkeeper check --config FILE` with the \
                node's environment variables, fix any warnings, then reload:

                \(verbatim: entry)
                """,
            zh: """
                把这个密钥交给调用方，它只显示这一次：

                \(key.reveal())

                把下面几行加到每个节点的 `clients:` 下\(nextStep)。\
                然后带上节点的环境变量执行 `wxkeeper check --config FILE`，处理完警告再重新加载：

                \(verbatim: entry)
                """
        )
    }

    // MARK: serve

    static let appFileRule = Localized(
        en: "write one appid per line in UTF-8, without quotes or commas",
        zh: "每行写一个 appid，不带引号和逗号，并保存为 UTF-8"
    )

    package static let eventLoopsOutOfRange = Localized(
        en: "--event-loops must be between 1 and 64",
        zh: "--event-loops 的取值范围是 1 到 64"
    )

    package static func tooFewDescriptors(_ limit: Int, minimum: Int) -> Localized {
        Localized(
            en: "the open file limit is \(limit), but a node needs at least \(minimum); raise `ulimit -n` to 65536",
            zh: "最多只能打开 \(limit) 个文件，而节点至少需要 \(minimum) 个；请把 `ulimit -n` 调到 65536"
        )
    }

    package static func cannotListen(on address: HostPort, reason: Localized) -> Localized {
        Localized(
            en: "cannot listen on \(address.description): \(reason)",
            zh: "无法监听 \(address.description)：\(reason)"
        )
    }

    static func configurationTimedOut(after timeout: Duration) -> Localized {
        Localized(
            en: """
                cannot start: reading the configuration has not finished after \(timeout); check the disks that hold \
                it, the files that it names, and node.state
                """,
            zh: "无法启动：读取配置超过 \(timeout)仍未完成。请检查配置文件、它引用的文件以及 node.state 所在的磁盘"
        )
    }

    static func stateTimedOut(path: String, after timeout: Duration) -> Localized {
        Localized(
            en: """
                cannot start: the disk that holds \(verbatim: path) has not responded for \(timeout); check that disk \
                and the kernel's log (`dmesg`), then start the node again
                """,
            zh: """
                无法启动：\(verbatim: path) 所在的磁盘超过 \(timeout)没有响应。\
                请检查该磁盘和内核日志（`dmesg`），恢复后重新启动节点
                """
        )
    }

    package static func addressInUse(key: String, variable: String) -> Localized {
        Localized(
            en: """
                address already in use; find the program with `ss -ltnp`, or choose another port in \
                \(key) (\(variable))
                """,
            zh: "端口已被占用。可以用 `ss -ltnp` 查看占用的程序，或修改 \(key)（\(variable)）"
        )
    }

    package static let privilegedPort = Localized(
        en: "permission denied; choose a port above 1023, or grant CAP_NET_BIND_SERVICE as our systemd unit does",
        zh: "权限不足，请改用大于 1023 的端口，或者像自带的 systemd 服务那样授予 CAP_NET_BIND_SERVICE"
    )

    package static let nonLocalAddress = Localized(
        en: "not an address of this machine; on a cloud server, use the private one",
        zh: "不是本机地址（云服务器请填内网 IP）"
    )

    /// The greeting for a node whose generated key covers none of its apps.
    static func greeting(url: String, consoleKeySource: String, appsFile: String) -> Localized {
        Localized(
            en: """

                wxkeeper is running, but client.key covers only the apps in \(verbatim: appsFile), and none of them \
                has a token here. Add a client with `wxkeeper client add`, or add the appid to that file and restart.

                Console: \(url)/ (log in with the key in \(verbatim: consoleKeySource))

                """,
            zh: """

                wxkeeper 已启动，但 client.key 只能访问 \(verbatim: appsFile) 里的应用，其中没有可获取 token 的应用。\
                请用 `wxkeeper client add` 添加客户端，或把 appid 写入该文件后重启。

                控制台： \(url)/ （用 \(verbatim: consoleKeySource) 里的密钥登录）

                """
        )
    }

    /// The startup banner for a node that uses the default key.
    package static func greeting(tokenCommand: String, url: String, consoleKeySource: String) -> Localized {
        Localized(
            en: """

                wxkeeper is running. To get a token:

                  \(verbatim: tokenCommand)

                Console: \(url)/ (log in with the key in \(verbatim: consoleKeySource))

                """,
            zh: """

                wxkeeper 已启动。获取 token：

                  \(verbatim: tokenCommand)

                控制台： \(url)/ （用 \(verbatim: consoleKeySource) 里的密钥登录）

                """
        )
    }
}
