import Foundation

#if canImport(FoundationNetworking)
    import FoundationNetworking
#endif

/// How a node is reached. What it sends is bytes; nothing here believes them.
public protocol Transport: Sendable {
    /// The body of an answer with a status of success (2xx). With a `body`, which is JSON, the question is a POST.
    func ask(_ address: URL, body: Data?) async throws -> Data
    /// Does the same, but throws `TransportError.tooLong` beyond `maxBytes`. The default checks after the download.
    func ask(_ address: URL, body: Data?, maxBytes: Int) async throws -> Data
}

/// Why a node gave nothing that could be checked.
public enum TransportError: Error, Equatable {
    /// The node said no: by a status, and perhaps by a stable code and the bits that a prefix should have.
    case refused(status: Int, code: String?, bits: Int?)
    case tooLong(Int)
}

/// The platform's HTTP client, without cookies, cache and redirects: a node that sends the client
/// elsewhere would choose who learns what is asked.
///
/// It obeys `Retry-After`, and repeats a request if the wait fits into `timeoutSeconds`.
public final class HttpTransport: NSObject, Transport, URLSessionTaskDelegate {
    let apiKeys: ApiKeys
    private let timeoutSeconds: Double
    private let pauses = Pauses()

    public init(timeoutSeconds: Double = 4) {
        self.timeoutSeconds = timeoutSeconds
        apiKeys = ApiKeys([:])
    }

    /// Creates a transport for a server, with API keys by node address.
    public init(timeoutSeconds: Double = 4, apiKeys: [URL: String]) {
        self.timeoutSeconds = timeoutSeconds
        self.apiKeys = ApiKeys(apiKeys)
    }

    public func ask(_ address: URL, body: Data?) async throws -> Data {
        try await ask(address, body: body, maxBytes: defaultMaxBytes)
    }

    public func ask(_ address: URL, body: Data?, maxBytes: Int) async throws -> Data {
        try await pauses.obey(address, timeoutSeconds: timeoutSeconds) {
            try await sendOnce(address, body: body, maxBytes: maxBytes)
        }
    }

    private func sendOnce(_ address: URL, body: Data?, maxBytes: Int) async throws -> Data {
        let timeoutSeconds = self.timeoutSeconds * max(1, (Double(body?.count ?? 0) / bytesPerTimeout).rounded(.up))
        let configuration = URLSessionConfiguration.ephemeral
        configuration.timeoutIntervalForRequest = timeoutSeconds
        let isLarge = address.path.contains("/v1/leaflets/") || address.path.hasSuffix("/v1/safety")
        configuration.timeoutIntervalForResource = isLarge ? timeoutSeconds * downloadTimeoutFactor : timeoutSeconds
        configuration.httpCookieStorage = nil
        configuration.urlCache = nil
        var request = URLRequest(url: address)
        if let key = apiKeys.key(for: address) {
            request.setValue("Bearer \(key)", forHTTPHeaderField: "Authorization")
        }
        if let body {
            request.httpMethod = "POST"
            request.httpBody = body
            request.setValue("application/json", forHTTPHeaderField: "Content-Type")
        }
        return try await Download(maxBytes: maxBytes).run(request, configuration: configuration)
    }

    public func urlSession(
        _ session: URLSession, task: URLSessionTask, willPerformHTTPRedirection response: HTTPURLResponse,
        newRequest request: URLRequest, completionHandler: @escaping (URLRequest?) -> Void
    ) {
        completionHandler(nil)
    }
}

extension Transport {
    public func ask(_ address: URL, body: Data?, maxBytes: Int) async throws -> Data {
        let answer = try await ask(address, body: body)
        guard answer.count <= maxBytes else { throw TransportError.tooLong(answer.count) }
        return answer
    }

    /// Sends the requests in parallel, and returns the replies in their order. `cause` describes a failure.
    func replies(to questions: [Question], cause: @escaping @Sendable (any Error) -> String) async -> [Reply] {
        await withTaskGroup(of: (Int, Reply).self) { group in
            var replies: [(Int, Reply)] = []
            for (index, question) in questions.enumerated() {
                if index >= maxParallelRequests, let finished = await group.next() { replies.append(finished) }
                group.addTask { (index, await reply(to: question, cause: cause)) }
            }
            for await finished in group { replies.append(finished) }
            return replies.sorted { $0.0 < $1.0 }.map(\.1)
        }
    }

    private func reply(to question: Question, cause: (any Error) -> String) async -> Reply {
        guard let address = URL(string: question.url) else { return .broken(cause: "no address: \(question.url)") }
        do {
            return .answered(body: try await ask(address, body: question.body, maxBytes: Int(question.mostBytes)))
        } catch TransportError.refused(let status, let code, let bits) {
            return .refused(status: UInt16(clamping: status), code: code, bits: bits.map(UInt32.init(clamping:)))
        } catch {
            return .broken(cause: cause(error))
        }
    }
}

/// Names a failed request in the terms that core explains to the person.
@Sendable func failureCause(_ error: any Error) -> String {
    switch error {
    case TransportError.tooLong: "too-large"
    case URLError.timedOut: "timeout"
    case URLError.notConnectedToInternet: "offline"
    default: "\(error)"
    }
}

/// A leaflet, a picture or the safety list may take this many timeouts while bytes keep arriving.
private let downloadTimeoutFactor: Double = 15
/// About 1,000 codes. A proof for more of them gets more time.
private let bytesPerTimeout: Double = 50_000
private let defaultMaxBytes = 16 * 1_024 * 1_024
private let maxParallelRequests = 8
