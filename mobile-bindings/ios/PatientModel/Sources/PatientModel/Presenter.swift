import Foundation
import MedProof

/// The progress of a check.
enum CheckStatus: Equatable {
    case pending, done
    case failed(advice: String)
}

/// The pack on the answer screen.
struct CurrentPack {
    var stored: Stored
    var proof: Data?
    var status = CheckStatus.pending
    var typedBatch: String?
}

/// A converter of stored facts into cards at one moment. It needs no connection, so warnings show even without one.
struct Presenter {
    let cabinet: Cabinet
    let labels: Labels
    let nowMs: UInt64

    func assess(_ stored: Stored) -> Assessment? {
        let input = cabinet.withDenial(stored)
        return try? assessLocal(
            facts: input.facts, replies: input.replies, language: labels.language, nowMs: nowMs,
            utcOffsetSeconds: utcOffsetSeconds())
    }

    func answer(_ pack: CurrentPack) -> AnswerState? {
        guard pack.status != .pending else { return nil }
        // A check that could not run must not hide a warning, nor leave a calm answer.
        guard let answer = assess(pack.stored), pack.status == .done || answer.expiresAt == nil else {
            var card = Card(id: "", headline: labels[.noStart])
            if case .failed(let advice) = pack.status { card.lines = [advice] }
            return AnswerState(card: card)
        }
        let id = answer.item?.id ?? ""
        let isListed = cabinet.medicines.records[id] != nil
        // Saving would turn a pack that is dispensed and on offer into the person's own.
        let isResold = answer.purpose == .buyer && answer.item?.dispensedDate != nil
        let isSettled = answer.question == nil || answer.question?.kind == .date
        return AnswerState(
            card: Card(id: id, answer, labels), question: answer.question, alternatives: answer.alternatives,
            canSave: !isListed && !isResold && isSettled && answer.item != nil && answer.source != .unproved,
            isSaved: isListed && !cabinet.hasFailed,
            asksForBatch: answer.tone == .warn && answer.item?.product != nil && answer.item?.batch == nil,
            compared: comparison(pack))
    }

    /// Assesses the typed batch. Returns nil if there is none, or if the text is no batch number.
    func assessTyped(_ pack: CurrentPack) -> Assessment? {
        guard let batch = pack.typedBatch else { return nil }
        return try? assessBatch(
            stored: cabinet.withDenial(pack.stored), batch: batch, language: labels.language, nowMs: nowMs,
            utcOffsetSeconds: utcOffsetSeconds())
    }

    /// Lists the saved medicines. Warnings show at once, and calm answers only after their check.
    func medicines(_ status: CheckStatus) -> [Card] {
        let all = cabinet.medicines.records
        let readable = all.filter { assess($0.value.stored) != nil }.sorted { $0.key < $1.key }
        let inputs = readable.map { cabinet.withDenial($0.value.stored) }
        var cards: [Card] = []
        let overview = try? assessManyLocal(
            stored: inputs, language: labels.language, nowMs: nowMs, utcOffsetSeconds: utcOffsetSeconds())
        if let overview {
            cards = overview.order.map { listCard(readable[Int($0)].key, overview.answers[Int($0)], status) }
        }
        let damaged = cabinet.medicines.damaged.union(all.keys).subtracting(cards.map(\.id)).sorted()
        return cards
            + damaged.map { Card(id: $0, name: printable($0), tone: .warn, headline: labels[.damagedMedicine]) }
    }

    func medicinesStatus(_ status: CheckStatus) -> String? {
        let sources = cabinet.medicines.records.values.map { assess($0.stored)?.source }
        guard !sources.isEmpty else { return nil }
        switch status {
        case .pending: return labels[.checking]
        case .failed(let advice): return advice
        case .done: return sources.allSatisfy { $0 == .node || $0 == .batch } ? nil : labels[.unconfirmed]
        }
    }

    private func comparison(_ pack: CurrentPack) -> Card? {
        guard pack.typedBatch != nil else { return nil }
        guard let answer = assessTyped(pack) else { return Card(id: "", headline: labels[.printedBatchWrong]) }
        let card = Card(id: "", answer, labels)
        return answer.expiresAt != nil && pack.status != .done ? card.withheld(labels[.noStart]) : card
    }

    private func listCard(_ id: String, _ answer: Assessment, _ status: CheckStatus) -> Card {
        var card = Card(id: id, answer, labels)
        if answer.expiresAt != nil && status != .done {
            return card.withheld(labels[status == .pending ? .checking : .noStart])
        }
        if let question = answer.question {
            card.lines.append(labels[.openToAnswer].replacingOccurrences(of: "{question}", with: question.text))
        }
        return card
    }
}
