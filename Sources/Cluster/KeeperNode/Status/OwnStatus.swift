import KeeperCore
import KeeperRegistry

/// Completes this node's status with what the core does not know.
struct OwnStatus: Sendable {
    let table: ReadTable
    let registrar: Registrar
    let sections: StatusSections
    let processDetails: ProcessDetails

    func completing(_ status: NodeStatus) -> NodeStatus {
        var status = status
        processDetails.fillIn(&status)
        status.registryDigest = registrar.state.registry.digest.value
        status.sections = sections.summary
        status.isReady = table.isReady
        status.hasToken = table.hasToken
        return status
    }
}
