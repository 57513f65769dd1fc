import Foundation
import MedProof

#if canImport(Combine)
    import Combine

    extension AppModel: ObservableObject {}
#endif

/// The app's view model. Views draw `state` and report what the person does.
@MainActor
public final class AppModel {
    #if canImport(Combine)
        @Published public private(set) var state = ViewState()
    #else
        public private(set) var state = ViewState()
    #endif
    public let labels: Labels
    /// The trusted register, or nil if the app's anchor is missing or damaged.
    public let register: AnchorInfo?

    /// The latest check. Checks run one after another, so that older facts never replace newer ones.
    private(set) var work: Task<Void, Never>?
    private(set) var expiryTimer: Task<Void, Never>?
    private(set) var search: Task<Void, Never>?
    private let configuration: AppConfiguration
    private let demoNotice: String?
    private var assessor: Assessor?
    private var cabinet: Cabinet
    private var cabinetStatus = CheckStatus.pending
    private var pack: CurrentPack?

    private var presenter: Presenter { Presenter(cabinet: cabinet, labels: labels, nowMs: configuration.nowMs) }
    private var answer: Assessment? { pack.flatMap { presenter.assess($0.stored) } }

    /// Reads the saved medicines, and sends no request.
    public init(_ configuration: AppConfiguration) {
        let labels = Labels(language: configuration.language)
        let register = try? Client(anchor: configuration.anchor).anchor()
        self.configuration = configuration
        self.labels = labels
        self.register = register
        demoNotice = register?.demo == true ? try? Messages(language: labels.language).message("demo")?.title : nil
        cabinet = Cabinet(folder: configuration.folder)
        publish()
    }

    /// Checks the saved medicines, and an answer that has aged. Call it whenever the app comes to the foreground.
    public func activate() {
        cabinet.flush()
        if let pack, pack.status != .done || answer?.needsRecheck == true { return checkAgain() }
        recheckMedicines(.anonymous)
    }

    /// Shows other screens. Leaving an answer cancels its check.
    public func navigate(to path: [Route]) {
        guard path != state.path else { return }
        state.path = path
        state.camera = .starting
        let leavesAnswer = pack != nil && path.last != .answer
        if leavesAnswer { pack = nil }
        if leavesAnswer || path.last == .medicines { recheckMedicines(.anonymous) }
        if path.last == .recalls { searchRecalls() } else { clearRecalls() }
    }

    /// Takes the camera's permission and availability.
    public func cameraChanged(isAllowed: Bool, isAvailable: Bool) {
        state.camera = !isAllowed ? .denied : isAvailable ? .scanning : .unavailable
    }

    /// Takes all codes in the camera's view, and checks the most specific one.
    public func scanned(_ codes: [CameraCode]) {
        guard state.path.last == .scan, !codes.isEmpty else { return }
        let readable = codes.filter { !$0.readings.isEmpty }
        guard let code = readable.first(where: \.namesPack) ?? readable.first(where: { !$0.isShopCode }) else {
            state.camera = readable.isEmpty ? .sawOtherCode : .sawShopCode
            return
        }
        show(code.scan, Replies(), path: [.answer])
    }

    /// Checks a typed code. The form stays below the answer, for corrections.
    public func submit(_ code: TypedCode) {
        if code.canSubmit { show(code.scan, Replies(typed: true), path: [.typeCode, .answer]) }
    }

    /// Checks a saved medicine on its own. A damaged one must be scanned again.
    public func open(_ id: Card.ID) {
        guard let saved = cabinet.medicines.records[id]?.stored else { return navigate(to: [.scan]) }
        show(saved.scan, saved.replies, path: [.medicines, .answer])
    }

    /// Applies the person's reply, after a new check if the answer is too old for it.
    public func choose(_ choice: Choice) {
        guard let before = answer else { return }
        let replies = choice.replies
        if replies.denied != before.replies.denied || replies.confirmedDate != before.replies.confirmedDate {
            cabinet.recordDateReply(replies, to: before)
        }
        if let scan = choice.scan { return show(scan, replies, path: state.path) }
        pack?.stored.replies = replies
        if answer?.needsRecheck == true { checkAgain() } else { publish() }
    }

    /// Compares the printed batch of the pack in hand. Nil removes the result.
    public func compare(batch: String?) {
        pack?.typedBatch = batch
        publish()
    }

    /// Searches the recalls, beside any running check. Repeating it for `more` doubles the list.
    public func searchRecalls(name: String = "", batch: String = "", more: Bool = false) {
        let limit = more ? state.recalls.count * 2 : 20
        search?.cancel()
        state.hasMoreRecalls = false
        if !more { state.recalls = [Card(id: "", headline: labels[.checking])] }
        search = Task {
            do {
                let found = try await connect().searchRecalls(name: name, batch: batch, limit: limit)
                try Task.checkCancellation()
                state.recalls = found.cards
                state.hasMoreRecalls = found.total > found.medicines.count
            } catch {
                let isWrongBatch = (error as? MedProofError)?.code == "argument.batch"
                let cause: Labels.Key = isWrongBatch ? .printedBatchWrong : .noStart
                if !Task.isCancelled { state.recalls = [Card(id: "", headline: labels[cause])] }
            }
        }
    }

    /// Removes the search's result, which must not stay below another query.
    public func clearRecalls() {
        search?.cancel()
        state.recalls = []
        state.hasMoreRecalls = false
    }

    /// Adds the pack in hand to My medicines.
    public func save() {
        guard let shown = state.answer, shown.canSave, var stored = answer?.stored else { return }
        stored.replies = stored.replies.with(saved: true)
        cabinet.medicines.set(shown.card.id, SavedMedicine(stored: stored, proof: pack?.proof))
        publish()
    }

    /// Removes a saved medicine.
    public func remove(_ id: Card.ID) {
        cabinet.medicines.set(id, nil)
        publish()
    }

    /// Checks the pack in hand again.
    public func checkAgain() {
        guard let stored = pack?.stored else { return }
        pack?.status = .pending
        start({ try await self.check(stored, with: $0) }, onEnd: { self.pack?.status = $0 })
    }

    /// Checks all saved medicines. Unlike the automatic check, this may name packs to the node.
    public func checkAll() { recheckMedicines(.standard) }

    /// Deletes the verifier's unreadable memory, at the person's request. Saved medicines keep their recalls.
    public func resetMemory() {
        guard state.canResetMemory else { return }
        try? FileManager.default.removeItem(at: configuration.memoryFile)
        activate()
    }

    private func show(_ scan: String, _ replies: Replies, path: [Route]) {
        let saved = cabinet.find(scan)?.value.stored
        pack = CurrentPack(
            stored: saved.flatMap { $0.scan == scan ? $0 : nil } ?? Stored(scan: scan, facts: "", replies: replies))
        state.path = path
        checkAgain()
    }

    private func check(_ stored: Stored, with assessor: Assessor) async throws {
        let saved = cabinet.find(stored.scan)
        let usesSavedFacts = stored.facts.isEmpty || saved?.value.stored.scan == stored.scan
        let options = CheckOptions(
            facts: usesSavedFacts ? saved?.value.stored.facts : stored.facts, savedProof: saved?.value.proof)
        let result = try await assessor.inspect(stored.scan, stored.replies, options: options)
        let proof = result.answer.source == .node ? result.evidence.finding.proof : nil
        if let (id, medicine) = saved, id == result.answer.item?.id {
            var own = result.answer
            if ![stored.scan, own.scan].contains(medicine.stored.scan) {
                // A code with another batch or expiry date may be another box, so verify the proof for the saved code.
                let offline = CheckOptions(mode: .offline, facts: medicine.stored.facts, savedProof: proof)
                own = try await assessor.check(medicine.stored.scan, options: offline)
            }
            cabinet.renew(id, with: own, proof: proof)
        }
        try Task.checkCancellation()
        pack = CurrentPack(stored: result.answer.stored, proof: proof ?? pack?.proof)
    }

    private func recheckMedicines(_ mode: CheckMode) {
        cabinetStatus = .pending
        start({ try await self.recheck(mode, with: $0) }, onEnd: { self.cabinetStatus = $0 })
    }

    private func recheck(_ mode: CheckMode, with assessor: Assessor) async throws {
        let saved = Array(cabinet.medicines.records)
        // Only the facts are taken over, so one medicine's damaged replies need not fail the check of all.
        let items = saved.map { Stored(scan: $0.value.stored.scan, facts: $0.value.stored.facts) }
        let result = try await assessor.recheck(items, mode: mode)
        for (medicine, answer) in zip(saved, result.overview.answers) { cabinet.renew(medicine.key, with: answer) }
        // The change may also concern the answer on the screen.
        if result.changes.contains(where: { $0 != nil }) && !Task.isCancelled { checkAgain() }
    }

    /// Replaces the running check. `onEnd` is not called for a check that was replaced in turn.
    private func start(
        _ check: @escaping @MainActor (Assessor) async throws -> Void, onEnd: @escaping @MainActor (CheckStatus) -> Void
    ) {
        work?.cancel()
        work = Task { [previous = work] in
            await previous?.value
            var status = CheckStatus.done
            do {
                try await check(connect())
            } catch {
                let isSetUpFault = register == nil || state.canResetMemory
                status = .failed(advice: isSetUpFault ? labels[.noStartDetail] : error.localizedDescription)
            }
            if !Task.isCancelled { onEnd(status) }
            publish()
        }
        publish()
    }

    private func connect() throws -> Assessor {
        do {
            let connected = try assessor ?? configuration.connect()
            assessor = connected
            state.canResetMemory = false
            return connected
        } catch {
            state.canResetMemory = register != nil && (error as? MedProofError)?.cause is ClientError
            throw error
        }
    }

    private func publish() {
        let presenter = presenter
        let failures: [(Bool, Labels.Key)] = [
            (register == nil, .noStartDetail), (state.canResetMemory, .damagedMemory),
            (cabinet.hasFailed, .storageFailed),
        ]
        state.notices = failures.filter(\.0).map { labels[$0.1] } + [demoNotice].compactMap { $0 }
        state.answer = pack.flatMap(presenter.answer)
        state.medicines = presenter.medicines(cabinetStatus)
        state.medicinesStatus = presenter.medicinesStatus(cabinetStatus)
        let shown = cabinet.medicines.records.values.map(\.stored) + [pack?.stored].compactMap { $0 }
        let answers = shown.map(presenter.assess) + [pack.flatMap(presenter.assessTyped)]
        publishAgain(at: answers.compactMap { $0?.expiresAt }.min())
    }

    private func publishAgain(at expiry: Date?) {
        expiryTimer?.cancel()
        guard let delay = expiry?.timeIntervalSince(configuration.now()) else { return }
        expiryTimer = Task { [weak self] in
            try? await Task.sleep(for: .seconds(max(delay, 0) + 0.01))
            if !Task.isCancelled { self?.publish() }
        }
    }
}
