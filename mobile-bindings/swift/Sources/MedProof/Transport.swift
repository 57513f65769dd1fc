import Foundation

#if canImport(FoundationNetworking)
    import FoundationNetworking
#endif

/// How a node is reached. What it sends is bytes; nothing here believes them.
public protocol Transport: Sendable {
    /// The body of an answer with a status of success (2xx). With a `body`, which is JSON, the question is a POST.
    func ask(_ address: URL, body: Data?) async throws -> Data
}

/// Why a node gave nothing that could be checked.
public enum TransportError: Error, Equatable {
    /// The node said no: by a status, and perhaps by a stable code and the bits that a prefix should have.
    case refused(status: Int, code: String?, bits: Int?)
    case tooLong(Int)
}

/// The platform's HTTP client, without cookies, cache and redirects: a node that sends the client
/// elsewhere would choose who learns what is asked.
public final class HttpTransport: NSObject, Transport, URLSessionTaskDelegate {
    private let timeoutSeconds: Double

    public init(timeoutSeconds: Double = 4) {
        self.timeoutSeconds = timeoutSeconds
    }

    public func ask(_ address: URL, body: Data?) async throws -> Data {
        let configuration = URLSessionConfiguration.ephemeral
        configuration.timeoutIntervalForRequest = timeoutSeconds
        let isLeaflet = address.path.contains("/v1/leaflets/")
        configuration.timeoutIntervalForResource = isLeaflet ? timeoutSeconds * leafletTimeoutFactor : timeoutSeconds
        configuration.httpCookieStorage = nil
        configuration.urlCache = nil
        let session = URLSession(configuration: configuration, delegate: self, delegateQueue: nil)
        defer { session.finishTasksAndInvalidate() }
        var request = URLRequest(url: address)
        if let body {
            request.httpMethod = "POST"
            request.httpBody = body
            request.setValue("application/json", forHTTPHeaderField: "Content-Type")
        }
        let (answer, response) = try await session.data(for: request)
        let status = (response as? HTTPURLResponse)?.statusCode ?? 0
        guard (200..<300).contains(status) else { throw refusal(status, answer) }
        guard answer.count <= maxBytes else { throw TransportError.tooLong(answer.count) }
        return answer
    }

    /// A refusal without a document, or with one that cannot be read, is a refusal.
    private func refusal(_ status: Int, _ document: Data) -> TransportError {
        let isShort = document.count <= maxRefusalBytes
        let problem = isShort ? try? JSONDecoder().decode(Problem.self, from: document) : nil
        return .refused(status: status, code: problem?.type, bits: problem?.bits)
    }

    private struct Problem: Decodable {
        let type: String
        let bits: Int?
    }

    public func urlSession(
        _ session: URLSession, task: URLSessionTask, willPerformHTTPRedirection response: HTTPURLResponse,
        newRequest request: URLRequest, completionHandler: @escaping (URLRequest?) -> Void
    ) {
        completionHandler(nil)
    }
}

extension Transport {
    /// Carries a question to its node.
    func reply(to question: Question) async -> Reply {
        guard let address = URL(string: question.url) else { return .broken(cause: "no address: \(question.url)") }
        do {
            return .answered(body: try await ask(address, body: question.body))
        } catch TransportError.refused(let status, let code, let bits) {
            return .refused(status: UInt16(clamping: status), code: code, bits: bits.map(UInt32.init(clamping:)))
        } catch {
            return .broken(cause: "\(error)")
        }
    }
}

/// A leaflet or picture can have a megabyte, so it may take this many timeouts while bytes keep arriving.
private let leafletTimeoutFactor: Double = 15
private let maxBytes = 16 * 1_024 * 1_024
private let maxRefusalBytes = 64 * 1_024
