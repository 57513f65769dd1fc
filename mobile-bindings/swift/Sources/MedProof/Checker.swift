import Foundation

/// What came of a check.
public struct Outcome: Sendable {
    /// Worked out on this device. Without one no node answered and no proof was carried: nothing is said.
    public let verdict: Verdict?
    /// Whose proof it rests on; without one it rests on the carried proof, or on the scan alone.
    public var node: URL?
    /// Can be kept and carried if `verdict.axes.trust` is `quorum`.
    public var proof: Data?
    /// How the proof was found.
    public var lookup: Lookup?
    /// What a bundle shows beside the verdict.
    public var opened: Opened?
    /// Whether the history was shown to be only added to.
    public var historyShown = false
    /// The questions that gave nothing usable.
    public var failures: [Failure] = []
    /// How the scan was read. Where it has several readings the ledger says which counts; perhaps none does.
    public var reading: Reading?
    /// Has this reading alone: ask about it when somebody has confirmed what `identifier.typed` asks.
    public var code: String?
}

/// What came of a check of several scans.
public struct ManyOutcome: Sendable {
    /// Absent if no node answered.
    public let many: Many?
    /// Whose proof it rests on.
    public var node: URL?
    /// The proof about all of them.
    public var proof: Data?
    /// Whether the history was shown to be only added to.
    public var historyShown = false
    /// The questions that gave nothing usable.
    public var failures: [Failure] = []
}

/// The result of a leaflet lookup.
public struct LeafletOutcome: Sendable {
    /// The verified result. Read its `status` and `isCurrent` first.
    public let leaflet: Leaflet
    /// The node that just proved it.
    public let node: URL?
    /// The copy to save.
    public let proof: Data?
    /// The failed requests.
    public let failures: [Failure]
    /// Safety changes in other languages, and the publisher's status. Nil without a leaflet.
    public let alerts: LeafletAlerts?
}

/// Checks scans against nodes of which it believes none (`docs/reference/client.md`).
///
/// A memory that cannot be read is an error; to begin anew from the anchor instead would forget the newest
/// header and a fork. One checker, and one process, for each memory.
public final class Checker: Sendable {
    private let session: Session
    private let lookup: LookupPolicy
    private var client: Client { session.client }

    /// `order` is another one each time, so that no node is asked about everything.
    public init(
        anchor: Data, nodes: [URL], memory: any Memory, lookup: LookupPolicy = .bucket,
        transport: any Transport = HttpTransport(),
        nowMs: @escaping @Sendable () -> UInt64 = { UInt64(Date().timeIntervalSince1970 * 1_000) },
        order: @escaping @Sendable ([URL]) -> [URL] = { $0.shuffled() }
    ) throws {
        session = try Session(
            anchor: anchor, nodes: nodes, memory: memory, transport: transport, nowMs: nowMs, order: order)
        self.lookup = lookup
    }

    init(session: Session) {
        self.session = session
        lookup = .bucket
    }

    /// What is trusted, to be shown and compared.
    public func anchor() -> AnchorInfo { client.anchor() }

    /// Evidence of a fork, if one was seen.
    public func fork() -> Data? { client.fork() }

    /// Asks the nodes one after the other until one proves an answer; else takes the carried proof, if there is one.
    /// `lookup` is this check's own, as `.bundle` where somebody wants to keep the answer.
    public func check(
        _ scan: String, purpose: Purpose, carried: Data? = nil, lookup: LookupPolicy? = nil
    ) async throws -> Outcome {
        let allowed = (lookup ?? self.lookup).rawValue
        return outcome(
            try await ask(
                Inquiry.check(client: client, scan: scan, purpose: purpose, lookup: allowed, carried: carried)))
    }

    /// The verdicts about several scans, such as a pallet and its packs, from one proof: the node learns which.
    public func checkMany(_ scans: [String], purpose: Purpose) async throws -> ManyOutcome {
        let found = try await ask(Inquiry.settleMany(client: client, scans: scans, purpose: purpose))
        return ManyOutcome(
            many: found.many, node: found.node.flatMap(node), proof: found.proof, historyShown: found.historyShown,
            failures: failures(found))
    }

    /// The verdict from a carried proof alone; no node is asked.
    public func checkCarried(_ scan: String, purpose: Purpose, proof: Data) throws -> Outcome {
        let inquiry = try Inquiry.checkCarried(client: client, scan: scan, purpose: purpose, proof: proof)
        _ = inquiry.begin(nodes: [], order: [], nowMs: session.nowMs())
        return outcome(try kept(inquiry))
    }

    /// Who recalled a lot, or with nil a whole product, when and why, as the first node says that can prove it; nil where
    /// none can. `product` is as `Reading.products` has it. Nodes learn no pack.
    public func recalled(product: String, lot: String?) async throws -> Recalled? {
        try await ask(Inquiry.recalled(client: client, product: product, lot: lot)).recalled
    }

    /// Checks the public value that a ledger contract has under `key`, or its absence. Read `status` first: a nil
    /// `value` alone does not prove absence. Nodes learn the contract and the key.
    public func checkContractValue(contract: UInt32, key: String) async throws -> ContractValue {
        let inquiry = Inquiry.contractValue(client: client, contract: contract, key: key)
        _ = try await ask(inquiry)
        guard let result = inquiry.details().contractValue else {
            preconditionFailure("this inquiry always has a result")
        }
        return result
    }

    /// Fetches and verifies the current leaflet of a lot. Nodes learn the product, language and market only.
    ///
    /// `product` is one of `Reading.products`. `saved` is an earlier `proof`, used if no node proves anything. Throws
    /// `ClientError` if the product or lot is malformed.
    public func leaflet(
        product: String, lot: String?, language: String, market: String = "", saved: Data? = nil
    ) async throws -> LeafletOutcome {
        let inquiry = try Inquiry.leaflet(
            client: client, product: product, lot: lot, language: language, market: market, saved: saved)
        return leafletOutcome(inquiry, try await ask(inquiry))
    }

    func leafletOutcome(_ inquiry: Inquiry, _ found: Finding) -> LeafletOutcome {
        guard let result = inquiry.leafletResult() else {
            preconditionFailure("this inquiry always has a result")
        }
        return LeafletOutcome(
            leaflet: result, node: found.node.flatMap(node), proof: found.proof, failures: failures(found),
            alerts: inquiry.leafletAlerts())
    }

    /// Fetches one of `Leaflet.pictures`. Returns nil if no node sends a picture with this hash.
    public func leafletPicture(hash: String) async throws -> Data? {
        try await ask(Inquiry.leafletPicture(client: client, hash: hash)).proof
    }

    /// Carries questions and replies until the finding is there.
    private func ask(_ inquiry: Inquiry) async throws -> Finding {
        await session.exchange(inquiry) { await session.transport.replies(to: $0) { "\($0)" } }
        return try kept(inquiry)
    }

    /// Stores what was learnt before the answer is given; one after the other, so that the newest stays.
    private func kept(_ inquiry: Inquiry) throws -> Finding {
        try session.save(inquiry.memory)
        return inquiry.finding()
    }

    private func outcome(_ found: Finding) -> Outcome {
        Outcome(
            verdict: found.verdict, node: found.node.flatMap(node), proof: found.proof,
            lookup: found.lookup.flatMap(Lookup.init(rawValue:)), opened: found.opened,
            historyShown: found.historyShown, failures: failures(found), reading: found.reading, code: found.code)
    }

    private func failures(_ found: Finding) -> [Failure] {
        found.faults.compactMap { fault in node(fault.node).map { Failure(node: $0, reason: fault.reason) } }
    }

    /// The node as it was given.
    private func node(_ address: String) -> URL? { session.nodes.first { $0.absoluteString == address } }
}
