/// One atomic step in the store that all nodes share.
///
/// Each case is a script in `scripts.lua`. `MemoryStore` does the same in Swift and is the easier one to read.
package indirect enum StoreCommand: Equatable, Sendable {
    /// Renews or takes the lease, records the sender as a member and reads what has changed.
    case tick(Tick)
    /// Frees the lease if this node holds it.
    case release(NodeName)
    case begin(Begin)
    case store(Store)
    case finish(Finish)
    case put(Put)

    /// The credential whose record the command writes; nil if it is about the lease.
    package var credentialID: CredentialID? {
        switch self {
        case .tick, .release: nil
        case .begin(let begin): begin.credentialID
        case .store(let store): store.credentialID
        case .finish(let finish): finish.credentialID
        case .put(let put): put.credentialID
        }
    }

    /// Opens a call, if the sender holds the lease and the record is still as the sender saw it.
    package struct Begin: Equatable, Sendable {
        package var credentialID: CredentialID
        package var call: OpenCall
        /// The record as the sender saw it; nil if it was missing.
        package var expected: Record.Revision?
        /// The sender, which must hold the lease in the term `epoch`.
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

    /// Stores the result of the open call and clears the marks; marks the record if that call is no longer open.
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

    /// Closes a call that certainly rotated nothing.
    package struct Finish: Equatable, Sendable {
        package var credentialID: CredentialID
        package var callID: OpenCall.ID

        package init(_ credentialID: CredentialID, callID: OpenCall.ID) {
            self.credentialID = credentialID
            self.callID = callID
        }
    }

    /// Writes what a node knows if the record still has the expected version, and never clears a mark.
    ///
    /// It restores lost records and publishes the results of calls that rotate nothing.
    package struct Put: Equatable, Sendable {
        package var credentialID: CredentialID
        package var credential: Credential?
        package var lastFailure: FetchFailure?
        package var expectedVersion: UInt64
        /// The open call of a record that the command has to create.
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

/// What every node sends a few times per second.
package struct Tick: Equatable, Sendable {
    /// One tick reads at most this many records, and lists at most this many changes.
    package static let pageSize = 128

    /// The sender.
    package var member: Member
    /// Whether the sender is shutting down, and so removes itself from the list of nodes.
    package var isLeaving = false
    /// Whether the sender takes a lease that was released.
    package var takesReleased = false
    /// The sender takes the lease if it still shows this heartbeat.
    package var expired: Heartbeat?
    /// The highest epoch the sender has seen, in case the store has forgotten it.
    package var highestEpoch: Epoch = 0
    /// The reply lists the changes after this position; nil lists none.
    package var cursor: UInt64?
    /// The records to read.
    package var reads: [CredentialID] = []

    /// A tick that only records the sender as a member.
    package init(member: Member) { self.member = member }
}
