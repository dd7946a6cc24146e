package import Alarms
import Basics
package import KeeperCore
package import Localization

/// Certificate alarms.
///
/// `CertificateWatcher` is responsible for logging them.
extension Alarm {
    /// A certificate that the node presents, or one in its chain, expires soon.
    package static func certificateExpiring(_ node: NodeName, _ role: CertificateRole, timeLeft: Duration) -> Alarm {
        let time = formatTimeLeft(timeLeft)
        var alarm = Alarm(
            .certificateExpiring,
            name: role.rawValue,
            isUrgent: true,
            severity: .warning,
            summary: Localized(
                en: "the certificate in \(role) on node \(node) expires in \(time)",
                zh: "节点 \(node) 的 \(role) 证书将在 \(time)后过期"
            ),
            advice: renewalAdvice
        )
        alarm.isLogged = false
        // Remind daily. The alarm fires two weeks before expiry, and people would learn to ignore hourly reminders.
        alarm.reminderInterval = Schedule.day
        return alarm
    }

    package static func certificateExpired(_ node: NodeName, _ role: CertificateRole) -> Alarm {
        var alarm = Alarm(
            .certificateExpired,
            name: role.rawValue,
            isUrgent: true,
            severity: .critical,
            summary: Localized(
                en: "the certificate in \(role) on node \(node) has expired",
                zh: "节点 \(node) 的 \(role) 证书已过期"
            ),
            advice: renewalAdvice
        )
        alarm.isLogged = false
        alarm.remedy = "expired"
        return alarm
    }

    /// The node keeps using its previous certificates, which a restart would lose.
    package static func certificateUnusable(
        _ node: NodeName,
        _ role: CertificateRole,
        _ failure: CertificateFailure
    ) -> Alarm {
        let cause = failure.summary(for: role)
        var alarm = Alarm(
            .certificateUnusable,
            name: role.rawValue,
            severity: .warning,
            summary: Localized(
                en: """
                    node \(node) cannot use the files in \(role) and is still using its previous certificates: \
                    \(cause)
                    """,
                zh: "节点 \(node) 无法使用 \(role) 的文件，继续使用原证书：\(cause)"
            ),
            advice: failure.advice,
            consequence: Localized(
                en: "the node retries automatically; do not restart it until the files are fixed",
                zh: "节点会自动重试；修复之前请不要重启"
            )
        )
        alarm.isLogged = false
        return alarm
    }

    private static let renewalAdvice = Localized(
        en: """
            renew the certificate and its chain, and replace the files; \
            the node picks them up within a minute, without a reload
            """,
        zh: "请续期证书（含中间证书）并替换文件。节点会在一分钟内自动加载，不需要重新加载配置"
    )

    private static func formatTimeLeft(_ time: Duration) -> Localized {
        let days = Int(time.wholeSeconds / 86_400)
        guard days >= 2 else { return Localized(en: "\(time)", zh: "\(time)") }
        return Localized(en: "\(days) days", zh: "\(days) 天")
    }
}

extension Message {
    /// A reload has applied everything but the certificates, whose paths have changed.
    static func certificateRejected(_ node: NodeName, _ role: CertificateRole, _ cause: CertificateFailure) -> Message {
        Message(
            code: AlarmKind.reloadFailed.name,
            severity: .critical,
            summary: Alarm.certificateUnusable(node, role, cause).message.summary,
            advice: cause.advice,
            consequence: Localized(
                en: "then reload again, and do not restart the node before that",
                zh: "改正后请再次重新加载，在此之前不要重启节点"
            )
        )
    }
}

extension CertificateRole: Localizable {
    package func text(in language: Language) -> String { rawValue }
}

extension CertificateFailure {
    fileprivate func summary(for role: CertificateRole) -> Localized {
        switch self {
        case .unreadable(let file, let reason):
            Localized(
                en: "\(role).\(file.rawValue) cannot be read (\(reason))",
                zh: "\(role).\(file.rawValue) 读取失败（\(reason)）"
            )
        case .malformed(let file):
            Localized(
                en: "\(role).\(file.rawValue) is empty or malformed",
                zh: "\(role).\(file.rawValue) 为空或格式有误"
            )
        case .keyMismatch:
            Localized(en: "the private key does not match the certificate", zh: "私钥与证书不匹配")
        case .unsupported:
            Localized(en: "a key or signature is weak or not supported", zh: "密钥或签名强度不足，或类型不受支持")
        case .expired:
            Localized(en: "the new certificate, or one in its chain, has expired", zh: "新证书或其中间证书已过期")
        case .notYetValid:
            Localized(en: "the new certificate, or one in its chain, is not valid yet", zh: "新证书或其中间证书尚未生效")
        case .lacksHost(let host):
            Localized(en: "the new certificate is not valid for \(host)", zh: "新证书不包含 \(host)")
        case .timedOut:
            Localized(en: "reading the files timed out", zh: "读取文件超时")
        }
    }

    fileprivate var advice: Localized {
        switch self {
        case .unreadable:
            Localized(
                en: "give the node's user read access to the file and its parent directories",
                zh: "请确认文件存在，且运行节点的用户能读取该文件、进入各级上级目录"
            )
        case .malformed:
            Localized(en: "save the file in PEM format without a password", zh: "请重新写入不带密码的 PEM 文件")
        case .keyMismatch:
            Localized(en: "replace both the certificate and the key", zh: "请同时替换证书和私钥")
        case .unsupported:
            Localized(
                en: "use SHA-256 or stronger, with an ECDSA key or an RSA key of at least 2048 bits",
                zh: "请使用 SHA-256 及以上签名，ECDSA 或 2048 位以上的 RSA"
            )
        case .expired, .notYetValid:
            Localized(en: "check the certificates' dates and this machine's clock", zh: "请核对证书的有效期和本机时间")
        case .lacksHost:
            Localized(
                en: "issue a certificate that lists the host in node.advertise; list an address as IP:, not as DNS:",
                zh: "请重新签发证书，并包含 node.advertise 里的主机；IP 地址要写成 IP:，不能写成 DNS:"
            )
        case .timedOut:
            Localized(
                en: "check whether one of the files is a named pipe or the disk is unresponsive",
                zh: "请检查证书文件是不是管道、所在磁盘是否卡住"
            )
        }
    }
}
