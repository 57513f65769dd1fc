import Foundation
import MedProof
import XCTest

/// Shared requests, the queue, `Retry-After` and API keys.
final class ConcurrencyTests: XCTestCase {
    func testASharedRequestSurvivesItsFirstCaller() async throws {
        let node = StalledReplay(try Replay.ofRecall())
        let medproof = try node.connect()
        let first = Task { try await medproof.check(node.scan) }
        try await node.expectRequests(1)
        let second = Task { try await medproof.check(node.scan) }
        try await Task.sleep(nanoseconds: 200_000_000)
        try await node.expectRequests(1)
        first.cancel()
        let result = await first.result
        XCTAssertThrowsError(try result.get()) { XCTAssertTrue($0 is CancellationError) }
        await node.release()
        let answer = try await second.value
        XCTAssertEqual(answer.tone, .bad)
    }

    func testAFinishedRequestIsNotCached() async throws {
        let node = StalledReplay(try Replay.ofRecall())
        let medproof = try node.connect()
        await node.release()
        for _ in 0..<2 { _ = try await medproof.leafletPicture(pictureHash(0)) }
        try await node.expectRequests(2)
    }

    func testTheQueueIsBoundedAndCanBeLeft() async throws {
        let node = StalledReplay(try Replay.ofRecall())
        let medproof = try node.connect()
        let running = (0..<32).map { number in Task { try await medproof.leafletPicture(pictureHash(number)) } }
        try await node.expectRequests(running.count)
        let codes = await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0...10_000 { group.addTask { _ = try await medproof.check(node.scan) } }
            var codes: [String] = []
            while let result = await group.nextResult() {
                if case .failure(let error as MedProofError) = result { codes.append(error.code) }
                if !group.isCancelled { group.cancelAll() }
            }
            return codes
        }
        XCTAssertEqual(codes, ["verifier.busy"])
        let next = Task { try await medproof.check(node.scan) }
        try await Task.sleep(nanoseconds: 200_000_000)
        try await node.expectRequests(running.count)
        await node.release()
        let answer = try await next.value
        XCTAssertEqual(answer.tone, .bad)
    }

    func testAShortPauseRepeatsTheRequest() async throws {
        let server = try StallingServer(connections: 2) { index, _ in response(index == 0 ? 503 : 200, "\(index)") }
        let body = try await get(HttpTransport(timeoutSeconds: 60), "\(server.url)/v1/proofs")
        XCTAssertEqual(body, "1")
    }

    func testALongPauseStopsOnlyItsKindOfRequest() async throws {
        let paths = ["buckets/8/aa", "proofs?pack=1", "proofs?lot=1", "buckets/8/bb", "proofs?pack=2"]
        for (header, count) in [("99999999999999999999999", 3), ("Fri, 01 Jan 2100 00:00:00 GMT", 3), ("soon", 5)] {
            let transport = HttpTransport(timeoutSeconds: 20)
            let server = try StallingServer(connections: count) { index, _ in
                response(429, "{\"type\":\"\(index)\"}", retryAfter: header)
            }
            for (index, path) in paths.enumerated() {
                do {
                    XCTFail(try await get(transport, "\(server.url)/v1/\(path)"))
                } catch {
                    XCTAssertEqual(error as? TransportError, .refused(status: 429, code: "\(index % count)", bits: nil))
                }
            }
        }
    }

    func testAKeyGoesOnlyToItsNode() async throws {
        let node = try StallingServer(connections: 5) { _, request in response(200, request) }.url.absoluteString
        let keys = try [
            url("\(node)/a/"): "secret\n", url("\(node.dropLast())"): "port", url("https\(node.dropFirst(4))"): "scheme",
            url("\(node)/c"): "a\nb",
        ]
        let transport = HttpTransport(timeoutSeconds: 60, apiKeys: keys)
        for path in ["/a", "/ab", "/a/b", "/c", ""] {
            let lines = try await get(transport, "\(node)\(path)/v1/proofs").components(separatedBy: "\r\n")
            XCTAssertEqual(lines.filter { $0.contains("Bearer") }, path == "/a" ? ["Authorization: Bearer secret"] : [])
        }
        var dumped = ""
        dump(transport, to: &dumped)
        XCTAssertFalse(dumped.contains("secret"))
    }

    func testConnectChecksTheKeys() throws {
        let anchor = try AnswerVectors.load().anchor
        let node = "https://a.example"
        func connect(_ address: String, _ key: String) throws {
            let transport = HttpTransport(apiKeys: [try url(address): key])
            _ = try MedProof.connect(anchor: anchor, nodes: [url(node)], transport: transport)
        }
        try connect("https://A.example:443/", "secret\n")
        for (address, key) in [("https://b.example", "secret"), (node, " "), (node, "a\nb"), (node, "密钥")] {
            XCTAssertThrowsError(try connect(address, key)) {
                XCTAssertEqual(($0 as? MedProofError)?.code, "argument.api-keys")
            }
        }
    }
}

/// A replay that counts its requests, and answers none until it is released.
private actor StalledReplay: Transport {
    private let replay: Replay
    private var requests = 0
    private var isReleased = false

    nonisolated var scan: String { replay.step.scans[0] }

    init(_ replay: Replay) {
        self.replay = replay
    }

    nonisolated func connect() throws -> Assessor {
        try MedProof.connect(
            anchor: replay.vectors.anchor, nodes: [replay.vectors.node], transport: self,
            nowMs: { self.replay.step.now_ms })
    }

    func ask(_ address: URL, body: Data?) async throws -> Data {
        requests += 1
        while !isReleased { try await Task.sleep(nanoseconds: 10_000_000) }
        return try await replay.ask(address, body: body)
    }

    func release() { isReleased = true }

    func expectRequests(_ count: Int, line: UInt = #line) async throws {
        for _ in 0..<6_000 where requests < count { try await Task.sleep(nanoseconds: 10_000_000) }
        XCTAssertEqual(requests, count, line: line)
    }
}

private func pictureHash(_ number: Int) -> String { String(repeating: "0", count: 61) + "\(100 + number)" }

private func url(_ address: String) throws -> URL { try XCTUnwrap(URL(string: address)) }

private func get(_ transport: HttpTransport, _ address: String) async throws -> String {
    String(decoding: try await transport.ask(url(address), body: nil), as: UTF8.self)
}

private func response(_ status: Int, _ body: String, retryAfter: String = "1") -> String {
    let headers = "Connection: close\r\nRetry-After: \(retryAfter)\r\nContent-Length: \(body.utf8.count)"
    return "HTTP/1.1 \(status) Status\r\n\(headers)\r\n\r\n\(body)"
}
