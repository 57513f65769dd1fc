import Foundation

/// Reads the anchor and the memory, and sends no request. Call it as `MedProof.connect`.
///
/// Without a `memory`, verified recalls and headers are forgotten when the process ends. Use one instance for each
/// memory.
public func connect(
    anchor: Data, nodes: [URL], language: String = "en", memory: (any Memory)? = nil,
    transport: any Transport = HttpTransport(),
    nowMs: @escaping @Sendable () -> UInt64 = { UInt64(Date().timeIntervalSince1970 * 1_000) }
) throws -> Assessor {
    guard nodes.allSatisfy({ ["http", "https"].contains($0.scheme) && $0.host != nil }) else {
        throw MedProofError("argument.nodes", language: language)
    }
    if let http = transport as? HttpTransport, !http.apiKeys.areValid(for: nodes) {
        throw MedProofError("argument.api-keys", language: language)
    }
    let session = try withAdvice(language) {
        try Session(anchor: anchor, nodes: nodes, memory: memory, transport: Dispatcher(transport), nowMs: nowMs)
    }
    return Assessor(session: session, language: language)
}

/// The entry point: checks medicines and returns answers that are ready to show. Errors are `MedProofError`.
///
/// A type named `MedProof` would hide the module, and break qualified names such as `MedProof.Checker`.
public struct Assessor: Sendable {
    let session: Session
    public let language: String

    /// The lower-level calls, such as timelines. They share this instance's memory and transport.
    public var checker: Checker { Checker(session: session) }

    /// Checks one scan.
    public func check(
        _ scan: String, _ replies: Replies = Replies(), options: CheckOptions = CheckOptions()
    ) async throws -> Assessment {
        try await inspect(scan, replies, options: options).answer
    }

    /// Checks one scan, and also returns the evidence.
    public func inspect(
        _ scan: String, _ replies: Replies = Replies(), options: CheckOptions = CheckOptions()
    ) async throws -> Inspection {
        func inspection(_ run: CheckRun) throws -> Inspection {
            let report = run.reports()[0]
            let answer = try assess(Stored(scan: scan, facts: report.facts, replies: replies))
            return Inspection(answer: answer, evidence: report)
        }
        let item = CheckItem(scan: scan, facts: options.facts, proof: options.proof, savedProof: options.savedProof)
        let onDecided = options.onVerdict.map { show in { (run: CheckRun) in show(try inspection(run).answer) } }
        return try inspection(await execute([item], mode: options.mode, onDecided: onDecided))
    }

    /// Applies the person's choice. Asks the nodes again only if the answer is too old or the choice names another code.
    /// That check uses `mode`, and by default stays anonymous for a saved pack that no node has just proved.
    public func reply(_ answer: Assessment, _ choice: Choice, mode: CheckMode? = nil) async throws -> Assessment {
        let replied = try assess(Stored(scan: answer.scan, facts: answer.facts, replies: choice.replies))
        if choice.scan == nil && !replied.needsRecheck { return replied }
        let usualMode: CheckMode = choice.replies.saved && answer.source != .node ? .anonymous : .standard
        let options = CheckOptions(mode: mode ?? usualMode, facts: choice.scan == nil ? answer.facts : nil)
        return try await check(choice.scan ?? answer.scan, choice.replies, options: options)
    }

    /// Applies the one offered choice of this kind.
    public func reply(_ answer: Assessment, _ kind: ChoiceKind, mode: CheckMode? = nil) async throws -> Assessment {
        let asked = answer.question?.choices.filter { $0.kind == kind } ?? []
        let matching = asked.isEmpty ? answer.alternatives.filter { $0.kind == kind } : asked
        guard matching.count == 1 else { throw MedProofError("argument.choice", language: language) }
        return try await reply(answer, matching[0], mode: mode)
    }

    /// Assesses a saved answer at the current time, without any request.
    public func assess(_ stored: Stored) throws -> Assessment {
        try withAdvice(language) {
            try assessLocal(
                facts: latest(stored), replies: stored.replies, language: language, nowMs: session.nowMs(),
                utcOffsetSeconds: utcOffsetSeconds())
        }
    }

    /// Assesses saved answers together at the current time, without any request.
    public func assessMany(_ stored: [Stored]) throws -> Overview {
        let facts = try withAdvice(language) { try stored.map(latest) }
        return try overview(zip(facts, stored).map { StoredAnswer(facts: $0, replies: $1.replies) })
    }

    /// Checks several scans with one proof. The node learns which packs they are.
    public func checkMany(
        _ scans: [String], _ replies: Replies = Replies(), mode: CheckMode = .together
    ) async throws -> CheckedMany {
        let run = try await execute(scans.map { CheckItem(scan: $0) }, mode: mode)
        let answers = run.reports().map { StoredAnswer(facts: $0.facts, replies: replies) }
        return CheckedMany(overview: try overview(answers), contents: run.contents())
    }

    /// Checks saved medicines again, by default without naming a pack. Save the new answers in place of the old ones.
    /// Even without any, the default mode updates the device's list of all recalls, so that later checks warn offline.
    public func recheck(_ saved: [Stored], mode: CheckMode = .anonymous) async throws -> Rechecked {
        let items = saved.map { CheckItem(scan: $0.scan, facts: $0.facts, knownTo: $0.knownTo?.absoluteString) }
        let reports = try await execute(items, mode: mode).reports()
        let answers = zip(reports, saved).map { StoredAnswer(facts: $0.facts, replies: $1.replies.asSaved) }
        return Rechecked(overview: try overview(answers), changes: reports.map(\.change))
    }

    /// Updates the device's list of all recalls, unless the mode is offline, and searches it. No node learns the query.
    /// Without a name and a batch, it lists all.
    public func searchRecalls(
        name: String = "", batch: String = "", limit: Int = 50, mode: CheckMode = .anonymous
    ) async throws -> RecallSearch {
        if mode != .offline { _ = try await execute([], mode: .anonymous) }
        return try withAdvice(language) {
            try MedProofCore.searchRecalls(
                client: session.client, name: name, batch: batch, limit: UInt32(clamping: limit), language: language,
                nowMs: session.nowMs(), utcOffsetSeconds: utcOffsetSeconds())
        }
    }

    /// Assesses an answer whose code names no batch for the printed one, without any request.
    /// Fails with `argument.batch` if the text is no batch number.
    public func assessBatch(_ stored: Stored, _ batch: String) throws -> Assessment {
        try withAdvice(language) {
            try MedProofCore.assessBatch(
                stored: StoredAnswer(facts: latest(stored), replies: stored.replies), batch: batch, language: language,
                nowMs: session.nowMs(), utcOffsetSeconds: utcOffsetSeconds())
        }
    }

    /// Returns the typed cause and risk of an answer's `recall`, or of one of its `recalledBatches`.
    public func recallGrounds(_ answer: Assessment, batch: String? = nil) throws -> RecallGrounds {
        let stored = StoredAnswer(facts: answer.facts, replies: answer.replies)
        return try withAdvice(language) {
            try MedProofCore.recallGrounds(stored: stored, batch: batch ?? answer.recall?.batch)
        }
    }

    /// Fetches the leaflet for an answer's product and batch, or returns nil if it names no product.
    /// Nodes learn no batch or pack. `saved` is an earlier `proof`, used if no node proves anything.
    public func leaflet(_ answer: Assessment, market: String = "", saved: Data? = nil) async throws -> LeafletOutcome? {
        guard let item = answer.item, let product = item.product else { return nil }
        let inquiry = try await lookUp {
            try Inquiry.leaflet(
                client: $0, product: product, lot: item.batch, language: language, market: market, saved: saved)
        }
        return checker.leafletOutcome(inquiry, inquiry.finding())
    }

    /// Fetches one of a leaflet's `pictures`, or returns nil. Fetch all of them, or nodes can infer the batch.
    public func leafletPicture(_ hash: String) async throws -> Data? {
        try await lookUp { Inquiry.leafletPicture(client: $0, hash: hash) }.finding().proof
    }

    /// Checks the seller at `domain`, a lowercase host name. Only `proved` vouches for it; nil means no proof at all.
    public func seller(_ domain: String) async throws -> Seller? {
        try await lookUp { Inquiry.seller(client: $0, domain: domain) }.details().seller
    }

    /// Converts a verdict that was saved from `Checker` into the facts of a `Stored`.
    public func importSaved(_ saved: SavedVerdict) -> String { MedProofCore.importSaved(saved: saved) }

    /// Returns an entry point for another language that shares this one's session.
    public func withLanguage(_ language: String) -> Assessor { Assessor(session: session, language: language) }

    private func latest(_ stored: Stored) throws -> String {
        try withLaterWarnings(client: session.client, facts: stored.facts, nowMs: session.nowMs())
    }

    private func overview(_ stored: [StoredAnswer]) throws -> Overview {
        try withAdvice(language) {
            try assessManyLocal(
                stored: stored, language: language, nowMs: session.nowMs(), utcOffsetSeconds: utcOffsetSeconds())
        }
    }

    private func execute(
        _ items: [CheckItem], mode: CheckMode, onDecided: ((CheckRun) throws -> Void)? = nil
    ) async throws -> CheckRun {
        let turn = try await session.queue.enter(language: language)
        defer { session.queue.leave(turn) }
        let run = try withAdvice(language) { try CheckRun(client: session.client, items: items, mode: mode) }
        var pending = onDecided
        try await session.exchange(run) { questions in
            if let notify = pending, run.isDecided() {
                pending = nil
                try save()
                try notify(run)
            }
            let replies = await session.transport.replies(to: questions, cause: failureCause)
            guard Task.isCancelled else { return replies }
            // The check may already have verified a recall or a fork.
            try save()
            throw CancellationError()
        }
        try save()
        return run
    }

    private func lookUp(_ create: (Client) throws -> Inquiry) async throws -> Inquiry {
        let turn = try await session.queue.enter(language: language)
        defer { session.queue.leave(turn) }
        let inquiry = try withAdvice(language) { try create(session.client) }
        await session.exchange(inquiry) { await session.transport.replies(to: $0, cause: failureCause) }
        try save()
        try Task.checkCancellation()
        return inquiry
    }

    private func save() throws {
        try withAdvice(language) { try session.save(session.client.memory) }
    }
}

/// Returns how far the device's time zone is east of UTC, for `assessLocal`.
public func utcOffsetSeconds() -> Int32 {
    Int32(clamping: TimeZone.current.secondsFromGMT())
}
