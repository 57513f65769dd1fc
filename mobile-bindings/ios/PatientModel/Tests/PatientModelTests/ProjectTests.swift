import Foundation
import XCTest

@testable import PatientModel

/// The files that only Xcode or a phone would otherwise read.
final class ProjectTests: XCTestCase {
    func testEveryLabelExistsInBothLanguages() {
        let english = Labels(language: "de")
        let chinese = Labels(language: "zh-Hans")
        for key in Labels.Key.allCases {
            XCTAssertEqual(Set([key.rawValue, english[key], chinese[key]]).count, 3, key.rawValue)
        }
    }

    func testTheXcodeProjectRefersToExistingObjectsAndFiles() throws {
        let objects = try XCTUnwrap(
            plist("MedProofApp.xcodeproj/project.pbxproj")["objects"] as? [String: [String: Any]])
        XCTAssertFalse(objects.isEmpty)
        for object in objects.values {
            let values = object.values.flatMap { $0 as? [Any] ?? [$0] }.compactMap { $0 as? String }
            for id in values where id.count == 24 && id.allSatisfy(\.isHexDigit) { XCTAssertNotNil(objects[id], id) }
            if let path = (object["path"] ?? object["relativePath"]) as? String, !path.hasSuffix(".app") {
                XCTAssertTrue(FileManager.default.fileExists(atPath: try file(path).path), path)
            }
        }
    }

    func testEachPermissionIsExplainedInBothLanguages() throws {
        for path in ["Info.plist", "App/zh-Hans.lproj/InfoPlist.strings"] {
            XCTAssertNotNil(try plist(path)["NSCameraUsageDescription"], path)
            XCTAssertNotNil(try plist(path)["NSLocalNetworkUsageDescription"], path)
        }
    }

    private func plist(_ path: String) throws -> [String: Any] {
        try XCTUnwrap(
            PropertyListSerialization.propertyList(from: Data(contentsOf: file(path)), format: nil) as? [String: Any])
    }

    private func file(_ path: String) throws -> URL {
        let checkout = try XCTUnwrap(ProcessInfo.processInfo.environment["MEDPROOF_CHECKOUT"])
        return URL(fileURLWithPath: "\(checkout)/mobile-bindings/ios/\(path)")
    }
}
