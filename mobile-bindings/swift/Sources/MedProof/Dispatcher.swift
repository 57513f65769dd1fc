import Foundation

/// A transport that sends equal GET requests once while they overlap. A request is cancelled when its last caller is.
actor Dispatcher: Transport {
    private struct SharedRequest {
        let task: Task<Void, Never>
        var users: [UUID: AsyncThrowingStream<Data, any Error>.Continuation] = [:]
    }

    private let transport: any Transport
    private var running: [String: SharedRequest] = [:]

    init(_ transport: any Transport) {
        self.transport = transport
    }

    func ask(_ address: URL, body: Data?) async throws -> Data {
        try await transport.ask(address, body: body)
    }

    func ask(_ address: URL, body: Data?, maxBytes: Int) async throws -> Data {
        guard body == nil else { return try await transport.ask(address, body: body, maxBytes: maxBytes) }
        try Task.checkCancellation()
        let key = "\(maxBytes) \(address.absoluteString)"
        if running[key] == nil {
            running[key] = SharedRequest(task: Task { await send(address, maxBytes: maxBytes, key: key) })
        }
        let user = UUID()
        let result = AsyncThrowingStream<Data, any Error>.makeStream()
        running[key]?.users[user] = result.continuation
        for try await response in result.stream { return response }
        // The stream ends without a result only when the calling task is cancelled.
        running[key]?.users[user] = nil
        if running[key]?.users.isEmpty == true { running.removeValue(forKey: key)?.task.cancel() }
        throw CancellationError()
    }

    private func send(_ address: URL, maxBytes: Int, key: String) async {
        let result: Result<Data, any Error>
        do {
            result = .success(try await transport.ask(address, body: nil, maxBytes: maxBytes))
        } catch {
            result = .failure(error)
        }
        // After a cancellation, the key may belong to a newer request.
        guard !Task.isCancelled, let request = running.removeValue(forKey: key) else { return }
        for user in request.users.values { user.yield(with: result) }
    }
}
