import XCTest

@testable import PatientModel

/// Checks without a pack's own code, against a real node.
final class RecallsTests: XCTestCase, @unchecked Sendable {
    @MainActor func testATypedBatchDecidesABarcodeUntilItsAnswerExpires() async throws {
        let phone = try Phone()
        let pack = try await phone.demo.newPack()
        try await phone.demo.recall(pack)
        let app = await phone.launch().idle()
        await app.scan("01\(pack.gtin)")
        XCTAssertEqual(app.state.answer?.asksForBatch, true)
        let tones: [(String?, Tone?)] = [("t2501", .bad), (nil, nil), ("", .cannotTell), ("T2502", .note)]
        for (batch, tone) in tones {
            app.compare(batch: batch)
            XCTAssertEqual(app.state.answer?.compared?.tone, tone)
        }
        phone.clockOffset = 15 * 60 - 1
        app.compare(batch: "T2502")
        await app.expiryTimer?.value
        XCTAssertEqual(app.state.answer?.compared?.tone, .cannotTell)
    }

    @MainActor func testASearchWarnsOfflineAndNeverReassures() async throws {
        let phone = try Phone()
        let pack = try await phone.demo.newPack()
        try await phone.demo.recall(pack)
        await phone.launch().idle()
        phone.isOnline = false
        let app = await phone.launch().idle()
        for (batch, tone) in [(pack.batch, Tone.warn), ("T2502", .cannotTell)] {
            app.searchRecalls(name: pack.gtin, batch: batch)
            await app.search?.value
            XCTAssertEqual(app.state.recalls.prefix(2).map(\.tone), [tone, tone])
        }
        app.searchRecalls(batch: "K1, K2")
        await app.search?.value
        XCTAssertEqual(app.state.recalls.map(\.headline), [app.labels[.printedBatchWrong]])
        app.searchRecalls()
        app.clearRecalls()
        await app.search?.value
        XCTAssertEqual(app.state.recalls, [])
    }
}
