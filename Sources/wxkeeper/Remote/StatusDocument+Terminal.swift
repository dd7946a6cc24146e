import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import Localization
import TokenAPI

extension StatusDocument {
    /// The output of `wxkeeper status`: problems first, followed by nodes and tokens.
    var terminalText: String {
        var paragraphs = problems.isEmpty ? [summary] : problems.map(\.terminalText)
        if let secondarySecret {
            paragraphs.append(secondarySecret.terminalText)
        }
        paragraphs += notes
        paragraphs.append(nodesText)
        paragraphs.append(appsText)
        return paragraphs.joined(separator: "\n\n")
    }

    /// If this is true, another node may have become leader without our knowing.
    private var isRedisUnavailable: Bool { stale || redis == .unreachable || redis == .rejecting }

    private var nodesText: String {
        var table = TextTable(columns: RemotePhrase.nodeColumns)
        for peer in nodes {
            add(peer, as: role(of: peer), to: &table)
        }
        for peer in nodesMissing {
            add(peer, as: NodePhrase.state(of: peer), to: &table)
        }
        return table.text
    }

    private func add(_ peer: Peer, as role: Localized, to table: inout TextTable) {
        table.add(
            peer.name,
            role.translated,
            peer.faultsText,
            peer.address,
            peer.version ?? "-",
            peer.configuration ?? "-",
            localTime(peer.startedAt),
            localTime(peer.reloadedAt),
            localTime(peer.fetchedAt)
        )
    }

    private func localTime(_ rfc3339: String?) -> String {
        guard let rfc3339, let date = Date(rfc3339: rfc3339) else { return "-" }
        return date.localRFC3339
    }

    private func role(of peer: Peer) -> Localized {
        if peer.leader { return RemotePhrase.leader }
        return isRedisUnavailable ? NodePhrase.state(of: peer) : RemotePhrase.follower
    }

    private var appsText: String {
        var table = TextTable(columns: RemotePhrase.appColumns)
        for app in apps {
            table.add(
                appLabel(appid: app.appid, name: app.name),
                app.tokenType,
                app.tokenType == App.API.withoutToken.rawValue ? "-" : app.statePhrase.translated,
                timeText(seconds: app.secondsLeft),
                timeText(seconds: app.nextAttemptSeconds)
            )
        }

        let unlistedCount = listing.found - apps.count
        guard unlistedCount > 0 else { return table.text }
        return table.text + "\n" + RemotePhrase.moreRows(count: unlistedCount).translated
    }

    private func timeText(seconds: Int64?) -> String {
        guard let seconds else { return "-" }
        return Duration.seconds(seconds).text(in: .user)
    }
}

extension StatusDocument.Peer {
    var faultsText: String { faults.isEmpty ? "-" : faults.map(\.rawValue).joined(separator: ",") }
}

extension StatusDocument.Problem {
    fileprivate var terminalText: String {
        let label = level == .critical ? RemotePhrase.problemLabel : RemotePhrase.warningLabel
        var lines = [label.translated + summary]

        var appLabels = apps.map { appLabel(appid: $0.appid, name: $0.name) }
        if appCount > apps.count {
            appLabels.append("+\(appCount - apps.count)")
        }
        if !appLabels.isEmpty {
            lines.append(RemotePhrase.appsLabel.translated + appLabels.joined(separator: ", "))
        }

        if let advice {
            lines.append(RemotePhrase.adviceLabel.translated + advice)
        }
        return lines.joined(separator: "\n  ")
    }
}

extension SecondarySecretDocument {
    fileprivate var terminalText: String {
        var lines = [summary] + needs.map { "- \($0.summary)" }
        if let advice {
            lines.append(RemotePhrase.adviceLabel.translated + advice)
        }
        return lines.joined(separator: "\n  ")
    }
}

extension StatusDocument.Credential {
    fileprivate var statePhrase: Localized {
        switch state {
        case .healthy: RemotePhrase.tokenHealthy
        case .inDoubt: RemotePhrase.tokenInDoubt
        case .failing where lastFailure?.code == ClusterAlarm.Kind.checkFailing.rawValue: RemotePhrase.tokenUnchecked
        case .failing: RemotePhrase.tokenFailing
        case .missing: RemotePhrase.tokenMissing
        }
    }
}

/// Returns a label such as `Shop (wx0123456789abcdef)`.
func appLabel(appid: String, name: String?) -> String {
    guard let name else { return appid }
    return "\(name) (\(appid))"
}
