import Foundation

#if canImport(FoundationNetworking)
    import FoundationNetworking
#endif

/// One HTTP request that ends as soon as its response is too long or its task is cancelled.
///
/// Only the session's serial delegate queue touches the mutable state.
final class Download: NSObject, URLSessionDataDelegate, @unchecked Sendable {
    private let maxBytes: Int
    private let result = AsyncThrowingStream<Data, any Error>.makeStream()
    private var body = Data()
    private var isTooLong = false

    init(maxBytes: Int) {
        self.maxBytes = maxBytes
    }

    func run(_ request: URLRequest, configuration: URLSessionConfiguration) async throws -> Data {
        try Task.checkCancellation()
        let session = URLSession(configuration: configuration, delegate: self, delegateQueue: nil)
        defer { session.finishTasksAndInvalidate() }
        let task = session.dataTask(with: request)
        task.resume()
        for try await complete in result.stream { return complete }
        // The stream ends without a result only when the calling task is cancelled.
        task.cancel()
        throw CancellationError()
    }

    func urlSession(_ session: URLSession, dataTask: URLSessionDataTask, didReceive data: Data) {
        guard !isTooLong else { return }
        let status = errorStatus(dataTask)
        let count = body.count + data.count
        guard count > (status == nil ? maxBytes : maxRefusalBytes) else { return body.append(data) }
        isTooLong = true
        result.continuation.finish(throwing: refusal(dataTask) ?? TransportError.tooLong(count))
        dataTask.cancel()
    }

    func urlSession(_ session: URLSession, task: URLSessionTask, didCompleteWithError error: (any Error)?) {
        let failure = error ?? refusal(task)
        if failure == nil { result.continuation.yield(body) }
        result.continuation.finish(throwing: failure)
    }

    func urlSession(
        _ session: URLSession, task: URLSessionTask, willPerformHTTPRedirection response: HTTPURLResponse,
        newRequest request: URLRequest, completionHandler: @escaping (URLRequest?) -> Void
    ) {
        completionHandler(nil)
    }

    private func errorStatus(_ task: URLSessionTask) -> Int? {
        let status = (task.response as? HTTPURLResponse)?.statusCode ?? 0
        return (200..<300).contains(status) ? nil : status
    }

    /// Returns a `TransportError` for an error status, or a `Pause` if a busy node says when to ask again.
    private func refusal(_ task: URLSessionTask) -> (any Error)? {
        guard let status = errorStatus(task) else { return nil }
        let problem = isTooLong ? nil : try? JSONDecoder().decode(ProblemDetails.self, from: body)
        let refusal = TransportError.refused(status: status, code: problem?.type, bits: problem?.bits)
        let header = (task.response as? HTTPURLResponse)?.value(forHTTPHeaderField: "Retry-After")
        guard [429, 503].contains(status), let header, let pause = Pause(refusal, retryAfter: header) else {
            return refusal
        }
        return pause
    }
}

private struct ProblemDetails: Decodable {
    let type: String
    let bits: Int?
}

private let maxRefusalBytes = 64 * 1_024
