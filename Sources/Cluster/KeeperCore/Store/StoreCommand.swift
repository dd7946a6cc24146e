/// One atomic operation on the store that all nodes share.
///
/// Each case is a script in `scripts.lua`. `MemoryStore` implements the same logic in Swift and is easier to read.
package indirect enum StoreCommand: Equatable, Sendable {
    /// Renews, releases or takes the lease, registers the sender as a member and reads what has changed.
    case tick(Tick)
    /// Frees the lease if this node holds it.
    ///
    /// This is for a process that has ended. A running node uses `Tick.releasesLease`.
    case release(NodeName)
    case begin(Begin)
    case store(Store)
    case finish(Finish)
    case put(Put)

    /// The credential whose record the command writes, or nil for a lease command.
    package var credentialID: CredentialID? {
        switch self {
        case .tick, .release: nil
        case .begin(let begin): begin.credentialID
        case .store(let store): store.credentialID
        case .finish(let finish): finish.credentialID
        case .put(let put): put.credentialID
        }
    }

    /// Opens a call, if the sender holds the lease and the record has not changed since the sender read it.
    package struct Begin: Equatable, Sendable {
        package var credentialID: CredentialID
        package var call: OpenCall
        /// The revision that the sender last saw, or nil if the record was missing.
        package var expected: Record.Revision?
        /// The sender's incarnation.
        ///
        /// It must hold the lease in term `epoch`.
        package var holder: Incarnation
        package var epoch: Epoch
        /// Whether to set the doubt mark, so that closing this call does not hide the earlier one that it replaces.
        package var isInDoubt: Bool

        package init(
            _ credentialID: CredentialID,
            call: OpenCall,
            expected: Record.Revision?,
            holder: Incarnation,
            epoch: Epoch,
            isInDoubt: Bool = false
        ) {
            self.credentialID = credentialID
            self.call = call
            self.expected = expected
            self.holder = holder
            self.epoch = epoch
            self.isInDoubt = isInDoubt
        }
    }

    /// Stores the result of the open call and clears the marks.
    ///
    /// If that call is no longer the open one, the result is not stored and the record is marked as in doubt.
    package struct Store: Equatable, Sendable {
        package var credentialID: CredentialID
        package var callID: OpenCall.ID
        package var credential: Credential

        package init(_ credentialID: CredentialID, callID: OpenCall.ID, credential: Credential) {
            self.credentialID = credentialID
            self.callID = callID
            self.credential = credential
        }
    }

    /// Closes a call that definitely rotated nothing.
    package struct Finish: Equatable, Sendable {
        package var credentialID: CredentialID
        package var callID: OpenCall.ID

        package init(_ credentialID: CredentialID, callID: OpenCall.ID) {
            self.credentialID = credentialID
            self.callID = callID
        }
    }

    /// Writes a node's credential and last failure if the record still has the expected version.
    ///
    /// It restores lost records and publishes the results of calls that rotate nothing. It never clears a mark.
    package struct Put: Equatable, Sendable {
        package var credentialID: CredentialID
        package var credential: Credential?
        package var lastFailure: FetchFailure?
        package var expectedVersion: UInt64
        /// The open call to write if the command has to create the record.
        package var placeholder: OpenCall
        /// Whether to set the doubt mark.
        package var isInDoubt: Bool

        package init(
            _ credentialID: CredentialID,
            credential: Credential?,
            lastFailure: FetchFailure? = nil,
            expectedVersion: UInt64,
            placeholder: OpenCall,
            isInDoubt: Bool = false
        ) {
            self.credentialID = credentialID
            self.credential = credential
            self.lastFailure = lastFailure
            self.expectedVersion = expectedVersion
            self.placeholder = placeholder
            self.isInDoubt = isInDoubt
        }
    }
}

/// The command that every node sends a few times per second.
package struct Tick: Equatable, Sendable {
    /// One tick reads at most this many records, and lists at most this many changes.
    package static let pageSize = 128

    /// The sender.
    package var status: NodeStatus
    /// Whether the sender is shutting down and should be removed from the list of nodes.
    package var isLeaving = false
    /// Whether to release the lease instead of renewing it, if the sender's incarnation holds it.
    ///
    /// If the sender is not the holder, this has no effect, and the tick may take the lease as usual.
    package var releasesLease = false
    /// The sender takes the lease if it still shows this heartbeat, which has expired or was released.
    package var expired: LeaseBeat?
    /// The highest epoch that the sender has seen, in case the store has lost it.
    package var highestEpoch: Epoch = 0
    /// The reply lists the changes after this position, or none if it is nil.
    package var cursor: UInt64?
    /// The records to read.
    package var reads: [CredentialID] = []

    /// Creates a tick that only registers the sender as a member.
    package init(status: NodeStatus) { self.status = status }
}
