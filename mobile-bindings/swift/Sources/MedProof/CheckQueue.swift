import Foundation

/// The calls in order of arrival. The first ones run, and the others wait before any of their timeouts starts.
final class CheckQueue: @unchecked Sendable {
    private let lock = NSLock()
    private var turns: [(id: UUID, start: AsyncStream<Void>.Continuation)] = []

    /// Waits for a turn, which the caller must pass to `leave`. Fails with `verifier.busy` if the queue is full.
    func enter(language: String) async throws -> UUID {
        let id = UUID()
        let (waiting, start) = AsyncStream<Void>.makeStream()
        try lock.withLock {
            guard turns.count < maxRunning + maxWaiting else {
                throw MedProofError("verifier.busy", language: language)
            }
            turns.append((id, start))
            if turns.count <= maxRunning { start.finish() }
        }
        for await _ in waiting {}
        guard Task.isCancelled else { return id }
        leave(id)
        throw CancellationError()
    }

    func leave(_ id: UUID) {
        lock.withLock {
            if let index = turns.firstIndex(where: { $0.id == id }) { turns.remove(at: index) }
            if turns.count >= maxRunning { turns[maxRunning - 1].start.finish() }
        }
    }
}

private let maxRunning = 32
private let maxWaiting = 10_000
