import Foundation
import MedProof
import XCTest

/// Errors, storage, cancellation and size limits of the entry point.
final class AssessorTests: XCTestCase {
    private let file = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)

    override func tearDown() { try? FileManager.default.removeItem(at: file) }

    func testErrorsHaveACodeAndAdvice() async throws {
        let replay = try Replay.ofRecall()
        let scan = replay.step.scans[0]
        let medproof = try replay.connect()
        let unwritable = FileMemory(file: file.appendingPathComponent("absent"))
        await expect("trust.message.truncated") { try MedProof.connect(anchor: Data("M".utf8), nodes: []) }
        await expect("argument.nodes") { try MedProof.connect(anchor: replay.vectors.anchor, nodes: [file]) }
        await expect("argument.choice") { try await medproof.reply(medproof.check(scan), .reading) }
        await expect("argument.batch") { try await medproof.searchRecalls(batch: "K1, K2") }
        await expect("storage.failed") { try await replay.connect(memory: unwritable).check(scan) }
    }

    func testAListedRangeCoversATypedBatch() async throws {
        let vectors = try AnswerVectors.load()
        let listed = vectors.cases.first { $0.name == "a listed range, and its lifting" }
        let step = try XCTUnwrap(listed).steps[0]
        let medproof = try Replay(vectors, step).connect()
        _ = try await medproof.check(step.scans[0])
        let found = try await medproof.searchRecalls(batch: "K15")
        XCTAssertEqual(found.medicines.first?.lines.first, "Batch K15 of this medicine is affected.")
        let barcode = try await medproof.check("9504000000028", options: CheckOptions(mode: .offline))
        XCTAssertEqual(try medproof.assessBatch(barcode.stored, "K15").tone, .bad)
    }

    func testACancelledCheckKeepsTheRecallThatItVerified() async throws {
        let replay = try Replay.ofRecall()
        let scan = replay.step.scans[0]
        let medproof = try replay.connect(memory: FileMemory(file: file))
        let options = CheckOptions(onVerdict: { _ in withUnsafeCurrentTask { $0?.cancel() } })
        let result = await Task { try await medproof.check(scan, options: options) }.result
        XCTAssertThrowsError(try result.get()) { XCTAssertTrue($0 is CancellationError) }
        let restarted = try replay.connect(memory: FileMemory(file: file))
        let answer = try await restarted.check(scan, options: CheckOptions(mode: .offline))
        XCTAssertEqual(answer.tone, .bad)
    }

    func testCancellingThrowsAndClosesTheConnection() async throws {
        let replay = try Replay.ofRecall()
        let server = try StallingServer(response: "")
        let medproof = try MedProof.connect(
            anchor: replay.vectors.anchor, nodes: [server.url], transport: HttpTransport(timeoutSeconds: 120),
            nowMs: { replay.step.now_ms })
        let check = Task { try await medproof.check(replay.step.scans[0]) }
        await fulfillment(of: [server.asked], timeout: 60)
        check.cancel()
        await fulfillment(of: [server.closed], timeout: 60)
        let result = await check.result
        XCTAssertThrowsError(try result.get()) { XCTAssertTrue($0 is CancellationError) }
    }

    func testADownloadEndsAtItsLimitBeforeTheResponseIsComplete() async throws {
        let server = try StallingServer(
            response: "HTTP/1.1 200 OK\r\nContent-Type: image/png\r\nContent-Length: 1000000\r\n\r\n12345678901")
        do {
            _ = try await HttpTransport(timeoutSeconds: 120).ask(server.url, body: nil, maxBytes: 10)
            XCTFail("the response was accepted")
        } catch {
            XCTAssertEqual(error as? TransportError, .tooLong(11))
        }
        await fulfillment(of: [server.closed], timeout: 60)
    }

    func testAnImportedRecallIsRed() throws {
        let replay = try Replay.ofRecall()
        let medproof = try replay.connect()
        let verdict = SavedVerdict(
            scan: replay.step.scans[0], overall: "do-not-use", reasons: ["state.recalled-lot"], lot: nil,
            expiryDay: nil, dispensedDay: nil, timeMs: 1)
        let stored = Stored(scan: verdict.scan, facts: medproof.importSaved(verdict))
        XCTAssertEqual(try medproof.assessMany([stored]).tone, .bad)
    }

    private func expect(_ code: String, _ call: () async throws -> Any) async {
        do {
            _ = try await call()
            XCTFail("\(code) was not thrown")
        } catch {
            XCTAssertEqual((error as? MedProofError)?.code, code)
            XCTAssertTrue(error.localizedDescription.hasSuffix("."), error.localizedDescription)
        }
    }
}
