import Foundation

/// The client, its storage and the request loop that `Assessor` and `Checker` share.
final class Session: Sendable {
    let client: Client
    let nodes: [URL]
    let transport: any Transport
    let queue = CheckQueue()
    let nowMs: @Sendable () -> UInt64
    private let memory: (any Memory)?
    private let order: @Sendable ([URL]) -> [URL]
    private let saving = NSLock()

    init(
        anchor: Data, nodes: [URL], memory: (any Memory)?, transport: any Transport,
        nowMs: @escaping @Sendable () -> UInt64, order: @escaping @Sendable ([URL]) -> [URL] = { $0.shuffled() }
    ) throws {
        let stored = try memory?.load()
        client = try stored.map { try Client.resume(anchor: anchor, memory: $0) } ?? Client(anchor: anchor)
        self.nodes = nodes
        self.memory = memory
        self.transport = transport
        self.nowMs = nowMs
        self.order = order
    }

    /// Sends requests and passes their replies back until none is left.
    func exchange(_ source: some RequestSource, send: ([Question]) async throws -> [Reply]) async rethrows {
        var questions = source.begin(
            nodes: nodes.map(\.absoluteString), order: order(nodes).map(\.absoluteString), nowMs: nowMs())
        while !questions.isEmpty {
            questions = source.next(replies: try await send(questions), nowMs: nowMs())
        }
    }

    /// Reads and writes the state under one lock, so that an older state never replaces a newer one.
    func save(_ state: () -> Data?) throws {
        guard let memory else { return }
        try saving.withLock { try state().map(memory.save) }
    }
}

/// A lookup of core that decides which requests to send.
protocol RequestSource {
    func begin(nodes: [String], order: [String], nowMs: UInt64) -> [Question]
    func next(replies: [Reply], nowMs: UInt64) -> [Question]
}

extension Inquiry: RequestSource {}
extension CheckRun: RequestSource {}
