import Foundation
import MedProof
import XCTest

/// The code in `docs/en/library/ios.md` and `docs/zh/library/ios.md`. The stage `swift-consumer` runs the package for Linux.
final class DocumentedTests: XCTestCase {
    func testBothManualsShowTheCompiledCode() throws {
        let english = try blocks("en")
        XCTAssertEqual(try blocks("zh"), english)
        let shown = try XCTUnwrap(english.first).replacingOccurrences(of: "import MedProof", with: "")
        let source = try String(contentsOfFile: #filePath, encoding: .utf8)
        XCTAssertTrue(source.filter { !$0.isWhitespace }.contains(shown.filter { !$0.isWhitespace }))
    }

    private func blocks(_ language: String) throws -> [String] {
        let page = try String(contentsOf: Vectors.checkout.appendingPathComponent("docs/\(language)/library/ios.md"), encoding: .utf8)
        return page.components(separatedBy: "```swift").dropFirst().map { $0.components(separatedBy: "```")[0] }
    }
}

/// The manual's first check. It needs an application's bundle, so it is only compiled.
enum Documented {
    static func firstCheck(scan: String) async throws {
        let folder = try FileManager.default.url(
            for: .applicationSupportDirectory, in: .userDomainMask, appropriateFor: nil, create: true)
        let medproof = try MedProof.connect(
            anchor: Data(contentsOf: Bundle.main.url(forResource: "chain", withExtension: "mpanchor")!),
            nodes: [URL(string: "https://node-a.example")!, URL(string: "https://node-b.example")!],
            language: "en",
            memory: FileMemory(file: folder.appendingPathComponent("medproof.memory")))
        let answer = try await medproof.check(scan)
        print(answer.tone, answer.headline, answer.lines)
    }
}
