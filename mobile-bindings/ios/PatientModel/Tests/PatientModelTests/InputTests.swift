import Foundation
import XCTest

@testable import PatientModel

/// The camera and the form.
final class InputTests: XCTestCase, @unchecked Sendable {
    @MainActor func testARefusedCameraLeadsToTheFormWhichAsksAboutATypo() async throws {
        let phone = try Phone()
        let app = phone.launch()
        app.navigate(to: [.scan])
        app.cameraChanged(isAllowed: false, isAvailable: false)
        XCTAssertEqual(app.state.camera.hint, .cameraDenied)
        XCTAssertFalse(app.state.camera.isRunning)
        app.submit(TypedCode("09504000000042", serial: "EFWWZFJ8R6HL6NVX"))
        await app.idle()
        XCTAssertEqual(app.state.path, [.typeCode, .answer])
        XCTAssertEqual(app.state.answer?.question?.kind, .typing)
        XCTAssertEqual(app.state.answer?.card.fields.map(\.value), ["09504000000042", "EFWWZFJ8R6HL6NVX"])
        XCTAssertEqual(app.state.answer?.canSave, false)
        try await app.press(.yes)
        XCTAssertEqual(app.tone, .bad)
    }

    @MainActor func testTheCameraWaitsForThePackCodeAndTakesItOnce() async throws {
        let phone = try Phone()
        let app = phone.launch()
        app.navigate(to: [.scan])
        app.scanned([CameraCode("hello", .qr)])
        XCTAssertEqual(app.state.camera, .sawOtherCode)
        app.scanned([CameraCode("9504000000042", .linear)])
        XCTAssertEqual(app.state.camera, .sawShopCode)
        app.scanned([CameraCode("9504000000042", .linear), .square(try phone.demo.scan("recalled"))])
        app.scanned([.square(try phone.demo.scan("ok"))])
        await app.idle()
        XCTAssertEqual(app.tone, .bad)
    }

    func testEachKindOfPackCodeHasOneReading() {
        let pack = TestPack(gtin: "09504000000042")
        let codes: [CameraCode] = [
            .square(pack.scan), .square("\u{1D}" + pack.scan), CameraCode("81234560000000000017", .linear),
            CameraCode("https://example.com/01/09504000000042/21/aZ", .qr),
            CameraCode("010950400000001121KZ47UM", .linear),
        ]
        for code in codes {
            XCTAssertTrue(code.namesPack, code.scan)
            XCTAssertEqual(scanCodes(text: code.scan).count, 1, code.scan)
        }
    }

    func testFieldsBecomeOneCode() {
        XCTAssertEqual(TypedCode("９５０ 4000-000042", serial: " a(10)B ").scan, #"(01)09504000000042(21)a\(10\)B"#)
        XCTAssertEqual(TypedCode("81234 56000 00000 00017").scan, "81234560000000000017")
        XCTAssertEqual(TypedCode("(01)09504000000042(21)A-1").scan, "(01)09504000000042(21)A-1")
        XCTAssertEqual(TypedCode("(01)09504000000042").action, .productOnly)
        XCTAssertFalse(TypedCode(" ").canSubmit)
    }

    func testInvisibleCharactersAreReplaced() {
        XCTAssertEqual(printable("批1\u{202E}0\n"), "批1\u{FFFD}0\u{FFFD}")
    }
}

extension TypedCode {
    init(_ product: String, serial: String = "") {
        self.init()
        self.product = product
        self.serial = serial
    }
}
