import Basics
import Certificates
import KeeperCore
import RedisClient

extension Configuration {
    /// The names of the sections in which `next` differs by more than a reload can apply.
    ///
    /// A reload applies apps, clients and renewed certificates.
    package func sectionsNeedingRestart(for next: Configuration) -> [String] {
        var sections: [String] = []
        if !hasSameCluster(as: next) {
            sections.append("cluster")
        }
        if !hasSameNode(as: next) {
            sections.append("node")
        }
        if !hasSameWeChat(as: next) {
            sections.append("wechat")
        }
        if alarms != next.alarms {
            sections.append("alarms")
        }
        return sections
    }

    private func hasSameCluster(as next: Configuration) -> Bool {
        cluster?.name == next.cluster?.name
            && cluster?.secret == next.cluster?.secret
            && cluster?.redis.description == next.cluster?.redis.description
            && cluster?.redis.endpointsWithoutCertificates == next.cluster?.redis.endpointsWithoutCertificates
            && schedule.ttl == next.schedule.ttl
    }

    private func hasSameNode(as next: Configuration) -> Bool {
        // A certificate can be replaced, but TLS cannot be turned on or off.
        var renewed = node
        if node.tls != nil, next.node.tls != nil {
            renewed.tls = next.node.tls
        }
        return renewed == next.node
    }

    private func hasSameWeChat(as next: Configuration) -> Bool {
        wechat == next.wechat
            && schedule.callTimeout == next.schedule.callTimeout
            && schedule.overlap == next.schedule.overlap
            && schedule.watch == next.schedule.watch
    }
}

extension RedisRoute {
    /// The endpoints, each of which still tells whether it uses TLS.
    fileprivate var endpointsWithoutCertificates: [RedisEndpoint] {
        endpoints.map { endpoint in
            var endpoint = endpoint
            endpoint.tls?.authorities = nil
            endpoint.tls?.identity = nil
            return endpoint
        }
    }
}
