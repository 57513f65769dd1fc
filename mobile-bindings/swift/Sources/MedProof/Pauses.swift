import Foundation

/// A refusal with `Retry-After`.
struct Pause: Error {
    let refusal: TransportError
    let until: DispatchTime

    /// Reads the header, which has seconds or a date (RFC 9110 section 10.2.3).
    init?(_ refusal: TransportError, retryAfter header: String) {
        let format = DateFormatter()
        format.locale = Locale(identifier: "en_US_POSIX")
        format.dateFormat = "EEE, dd MMM yyyy HH:mm:ss zzz"
        let seconds = header.allSatisfy(\.isNumber) ? Double(header) : format.date(from: header)?.timeIntervalSinceNow
        guard let seconds else { return nil }
        self.refusal = refusal
        until = .now() + min(max(seconds, minPauseSeconds), maxPauseSeconds)
    }
}

/// The latest pause for each node and kind of request. Packs and batches have separate quotas.
actor Pauses {
    private var paused: [String: Pause] = [:]

    /// Calls `send` when the node allows it, and again after a `Pause`. Throws the refusal if the wait is too long.
    func obey(_ address: URL, timeoutSeconds: Double, send: @Sendable () async throws -> Data) async throws -> Data {
        let kind = address.absoluteString.replacingOccurrences(
            of: "(v1/buckets|=).*", with: "$1", options: .regularExpression)
        let end = DispatchTime.now() + timeoutSeconds
        while true {
            let now = DispatchTime.now()
            if let pause = paused[kind], pause.until > now {
                if pause.until > end { throw pause.refusal }
                try await Task.sleep(nanoseconds: pause.until.uptimeNanoseconds - now.uptimeNanoseconds)
                continue
            }
            do {
                return try await send()
            } catch let pause as Pause {
                paused = paused.filter { $0.value.until > now }
                paused[kind] = pause
            }
        }
    }
}

private let minPauseSeconds: Double = 1
/// A longer pause would keep recalls from the device.
private let maxPauseSeconds: Double = 60
