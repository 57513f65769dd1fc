import Foundation
import MedProof
import XCTest

/// Every outcome by an honest node, and every behaviour of the scripted lying node (`docs/reference/client.md`).
final class LiarTests: XCTestCase {
    private var world = JSON.null
    private let process = Process()
    private let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)

    override func setUpWithError() throws {
        guard let liar = ProcessInfo.processInfo.environment["MEDPROOF_LIAR"] else {
            throw XCTSkip("MEDPROOF_LIAR names no lying node")
        }
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        let said = Pipe()
        process.executableURL = URL(fileURLWithPath: liar)
        process.standardOutput = said
        process.standardInput = Pipe()
        try process.run()
        var line = Data()
        while line.last != UInt8(ascii: "\n") { line += said.fileHandleForReading.availableData }
        world = try JSONDecoder().decode(JSON.self, from: line)
    }

    override func tearDown() {
        if process.isRunning { process.terminate() }
        try? FileManager.default.removeItem(at: folder)
    }

    func testEachOutcomeByTheHonestNode() async throws {
        guard case .object(let outcomes) = world["outcomes"] else { return XCTFail("no outcomes") }
        for (name, stated) in outcomes {
            let found = try await ask(name, ["honest"])
            XCTAssertEqual(found.verdict?.overall, stated.text("overall"), name)
            XCTAssertEqual(found.verdict?.reasons, stated["reasons"].items.compactMap(\.string), name)
            XCTAssertTrue(found.historyShown, name)
            let isHidden = name != "not_random" && name != "unknown_product"
            XCTAssertEqual(found.lookup, isHidden ? .bucket : .exact, name)
        }
        Vectors.report("outcomes by the honest node", outcomes.count)
    }

    func testEachBehaviourGetsItsAnswerAloneAndBesideAnHonestNode() async throws {
        guard case .object(let answers) = world["answers"] else { return XCTFail("no answers") }
        for (behaviour, stated) in answers {
            let alone = try await ask("recalled", [behaviour])
            XCTAssertEqual(alone.verdict?.overall, stated["alone"].string, behaviour)
            let beside = try await ask("recalled", [behaviour, "honest"])
            XCTAssertEqual(beside.verdict?.overall, stated["beside"].string, behaviour)
            // Its leaves are honest: with the honest node's certificate they prove the answer.
            if !Self.lies.contains(behaviour) || behaviour == "weak-quorum" { continue }
            XCTAssertEqual(beside.node, node("honest"), behaviour)
            XCTAssertTrue(beside.failures.contains { $0.node == node(behaviour) }, behaviour)
        }
        guard case .object(let nodes) = world["nodes"] else { return XCTFail("no nodes") }
        XCTAssertEqual(Set(nodes.keys), Set(answers.keys))
        Vectors.report("behaviours of the lying node", nodes.count)
    }

    func testTheEntryPointRefusesEveryLie() async throws {
        guard case .object(let answers) = world["answers"] else { return XCTFail("no answers") }
        for (behaviour, stated) in answers {
            // A quorum signed the fork, so only a second node reveals it.
            for (company, behaviours) in ["alone": [behaviour], "beside": [behaviour, "honest"]] where behaviours != ["fork"] {
                let medproof = try MedProof.connect(
                    anchor: world.bytes("anchor"), nodes: behaviours.map(node),
                    transport: LiarTransport(slowNode: node("slow")))
                let answer = try await medproof.check(world["outcomes"]["recalled"].text("scan"), Replies(purpose: .buyer))
                let tones: [String: Tone] = ["do-not-use": .bad, "cannot-tell": .cannotTell]
                XCTAssertEqual(answer.tone, tones[stated[company].string ?? "cannot-tell"], "\(behaviours)")
            }
        }
    }

    func testTheEntryPointHasGroundsLeafletsAndSellers() async throws {
        let medproof = try MedProof.connect(
            anchor: world.bytes("anchor"), nodes: [node("honest")], transport: HttpTransport(timeoutSeconds: 60))
        let answer = try await medproof.check(world["outcomes"]["recalled"].text("scan"))
        XCTAssertEqual(try medproof.recallGrounds(answer), RecallGrounds(cause: .contaminated, risk: .serious))
        let found = try await medproof.leaflet(answer)
        let picture = try await medproof.leafletPicture(XCTUnwrap(found?.leaflet.pictures.first))
        XCTAssertNotNil(picture)
        let expected: [String: Bool] = ["shop": true, "closed": false]
        for name in ["shop", "closed", "other"] {
            let seller = try await medproof.seller("\(name).example")
            XCTAssertEqual(seller?.proved, expected[name])
        }
    }

    func testNoNodeForgesOrHidesALeaflet() async throws {
        let cases = world["leaflets"].items
        for stated in cases {
            let nodes = stated["nodes"].items.compactMap(\.string)
            let found = try await checker(nodes).leaflet(
                product: stated.text("product"), lot: stated["lot"].string, language: stated.text("language"),
                market: stated.text("market"))
            let version: JSON = found.leaflet.publication.map { JSON.number(Int64($0.version)) } ?? JSON.null
            let text: String? = found.leaflet.blocks.dropFirst().first?.children.first?.text
            XCTAssertEqual(found.leaflet.status, stated.text("status"), "\(stated)")
            XCTAssertEqual(version, stated["version"], "\(stated)")
            XCTAssertEqual(text, stated["text"].string, "\(stated)")
            XCTAssertEqual(found.leaflet.reason, stated["reason"].string, "\(stated)")
        }
        XCTAssertFalse(cases.isEmpty)
        Vectors.report("leaflets from the lying node", cases.count)
    }

    func testASavedLeafletIsNotCurrentAndAChangedPictureIsRefused() async throws {
        let product = try XCTUnwrap(world["leaflets"].items.first).text("product")
        let online = try await checker(["honest"]).leaflet(product: product, lot: nil, language: "en")
        let offline = try await checker(["error"]).leaflet(
            product: product, lot: nil, language: "en", saved: online.proof)
        XCTAssertTrue(online.leaflet.isCurrent)
        XCTAssertFalse(offline.leaflet.isCurrent)
        XCTAssertEqual(offline.leaflet.blocks, online.leaflet.blocks)
        let picture = try XCTUnwrap(offline.leaflet.pictures.first)
        let changed = try await checker(["tampered"]).leafletPicture(hash: picture)
        XCTAssertNil(changed)
        let original = try await checker(["tampered", "honest"]).leafletPicture(hash: picture)
        XCTAssertNotNil(original)
    }

    func testANodeThatWasAskedExactlyHasLearntThePack() async throws {
        let found = try await ask("recalled", ["tampered", "honest"])
        XCTAssertEqual(found.node, node("honest"))
        XCTAssertEqual(found.lookup, .exact)
    }

    func testAForkIsNoAnswerWhoeverElseIsHonest() async throws {
        let found = try await ask("recalled", ["honest", "fork"])
        XCTAssertEqual(found.verdict?.overall, "cannot-tell")
        XCTAssertEqual(found.verdict?.reasons, ["trust.fork"])
    }

    func testAForkIsRememberedAndFromThenOnNoNodeLearnsThePack() async throws {
        let scan = world["outcomes"]["ok"].text("scan")
        let kept = try await ask("ok", ["honest"]).proof
        _ = try await checker(["honest", "fork"], file: "forked").check(scan, purpose: .holder)
        for behaviour in ["honest", "error"] {
            let checker = try checker([behaviour], file: "forked")
            let found = try await checker.check(scan, purpose: .holder, carried: kept)
            XCTAssertEqual(found.verdict?.reasons, ["trust.fork"], behaviour)
            XCTAssertNil(found.lookup, behaviour)
            let many = try await checker.checkMany([scan], purpose: .holder)
            XCTAssertEqual(many.many?.verdicts.map(\.reasons), [["trust.fork"]], behaviour)
            XCTAssertNil(many.node, behaviour)
            XCTAssertNotNil(checker.fork())
        }
    }

    func testWithoutAProofOfHistoryOrBucketsTheAnswerStands() async throws {
        for behaviour in ["no-history", "nosy", "impostor", "renamed"] {
            let found = try await ask("recalled", [behaviour])
            XCTAssertEqual(found.verdict?.overall, "do-not-use")
        }
    }

    func testEachLieInABucketIsRefusedAndNoOtherLookupIsUsed() async throws {
        for lie in ["tampered", "incomplete", "weak-quorum", "other-chain", "garbage", "old"] {
            let found = try await ask("recalled", [lie], .bucketOnly)
            XCTAssertEqual(found.verdict?.overall, "cannot-tell", lie)
            XCTAssertEqual(found.lookup, .bucket, lie)
        }
        let nosy = try await ask("recalled", ["nosy"], .bucketOnly)
        XCTAssertNil(nosy.verdict)
        XCTAssertTrue(nosy.failures.contains { $0.reason == "proof.bucket" })
    }

    func testOfSeveralReadingsTheLedgerSaysWhichCounts() async throws {
        guard case .object(let scans) = world["several"] else { return XCTFail("no scans") }
        for (name, stated) in scans {
            for behaviours in [["honest"], ["tampered", "honest"], ["error", "honest"]] {
                let found = try await several(name, behaviours)
                XCTAssertEqual(found.verdict?.overall, stated.text("overall"), name)
                // What is registered just as it was typed lies in a bucket: no other reading is looked at.
                let reasons = stated["reasons"].items.compactMap(\.string)
                    .filter { name != "typed" || $0 != "identifier.read-as" }
                XCTAssertEqual(found.verdict?.reasons, reasons, name)
                XCTAssertEqual(found.reading?.serial, stated["serial"].string, name)
                XCTAssertEqual(found.node, node("honest"), name)
                let isHidden = ["typed", "typed_digits"].contains(name) && behaviours == ["honest"]
                XCTAssertEqual(found.lookup, isHidden ? .bucket : .exact, name)
            }
        }
        Vectors.report("scans with several readings", scans.count)
    }

    func testNoLieSettlesAScanWithSeveralReadings() async throws {
        for lie in Self.lies {
            let alone = try await several("recalled", [lie])
            XCTAssertTrue(alone.verdict.map { $0.overall == "cannot-tell" } ?? true, lie)
        }
        let forked = try await several("recalled", ["honest", "fork"])
        XCTAssertEqual(forked.verdict?.reasons, ["trust.fork"])
        let hidden = try await several("recalled", ["honest"], .bucketOnly)
        XCTAssertNil(hidden.verdict)
    }

    func testHowAScanWasReadIsKnownOfflineToo() async throws {
        for lookup in [LookupPolicy.exact, .bundle] {
            let online = try await several("separators_lost", ["honest"], lookup)
            XCTAssertEqual(online.opened?.product?.nameEn, lookup == .bundle ? "Amoxicillin" : nil)
            let offline = try await several("separators_lost", ["error"], carried: online.proof)
            XCTAssertEqual(offline.verdict?.overall, "ok")
            XCTAssertEqual(offline.lookup, .carried)
            XCTAssertEqual(offline.reading, online.reading)
            XCTAssertEqual(offline.code, online.code)
        }
    }

    func testWhatWasTypedCanBeConfirmed() async throws {
        for name in ["typed_and_nowhere", "typed_digits"] {
            let asked = try await several(name, ["honest"])
            XCTAssertEqual(asked.verdict?.reasons, ["identifier.typed"])
            let confirmed = try await checker(["honest"]).check(XCTUnwrap(asked.code), purpose: .buyer)
            XCTAssertEqual(confirmed.verdict?.overall, "do-not-use")
            XCTAssertEqual(confirmed.verdict?.reasons.first, "identifier.absent-pack")
        }
    }

    func testWhatWasKeptServesWhenNoNodeAnswers() async throws {
        for lookup in [LookupPolicy.bucket, .exact] {
            let kept = try await ask("recalled", ["honest"], lookup).proof
            let found = try await ask("recalled", ["error"], carried: kept)
            XCTAssertEqual(found.verdict?.overall, "do-not-use")
            XCTAssertEqual(found.verdict?.axes.freshness, "carried")
            XCTAssertEqual(found.lookup, .carried)
        }
    }

    func testWhatWasKeptDoesNotHideAForgedAnswer() async throws {
        for lookup in [LookupPolicy.bucket, .bundle] {
            let kept = try await ask("ok", ["honest"], lookup).proof
            for stated in world["kept"].items {
                let nodes = stated["nodes"].items.compactMap(\.string)
                let found = try await ask("ok", nodes, carried: kept)
                XCTAssertEqual(found.verdict?.overall, stated.text("overall"), "\(nodes)")
                XCTAssertEqual(JSON.bool(found.lookup == .carried), stated["carried"], "\(nodes)")
            }
        }
        Vectors.report("answers beside a kept proof", world["kept"].items.count)
    }

    func testAPalletAndItsPacksAreCheckedTogether() async throws {
        let pallet = world["pallet_1000"]
        let scans = pallet["scans"].items.compactMap(\.string)
        for behaviours in [["honest"], ["tampered", "honest"], ["error", "honest"]] {
            let many = try await checker(behaviours).checkMany(scans, purpose: .receiver).many
            XCTAssertEqual(many?.verdicts.map(\.overall), scans.map { _ in pallet.text("overall") })
            XCTAssertEqual(many?.contents.map(\.complete), [true])
        }
        let alone = try await checker(["incomplete"]).checkMany(scans, purpose: .receiver).many
        XCTAssertTrue(alone?.verdicts.allSatisfy { $0.overall == "cannot-tell" } ?? true)
        let none = try await checker(["error"]).checkMany(scans, purpose: .receiver).many
        XCTAssertNil(none)
    }

    func testARecallIsToldByTheFirstNodeThatProvesIt() async throws {
        let order = world["recall"]
        let (product, lot) = (order.text("product"), order.text("lot"))
        for behaviours in [["honest"], ["tampered", "honest"], ["error", "honest"]] {
            let found = try await checker(behaviours).recalled(product: product, lot: lot)
            XCTAssertEqual(found?.sender?.nameEn, order.text("sender"))
            XCTAssertEqual(found?.reason, 2)
        }
        let forged = try await checker(["tampered", "old"]).recalled(product: product, lot: lot)
        XCTAssertNil(forged)
        let whole = try await checker(["honest"]).recalled(product: product, lot: nil)
        XCTAssertNil(whole)
    }

    func testWhatCannotBeReadSpoilsNoList() async throws {
        let scans = ["hello", world["outcomes"]["recalled"].text("scan")]
        for behaviours in [["honest"], ["tampered", "honest"]] {
            let many = try await checker(behaviours).checkMany(scans, purpose: .holder).many
            XCTAssertEqual(many?.verdicts.map(\.overall), ["cannot-tell", "do-not-use"])
        }
        let nothing = try await checker(["error"]).checkMany(["hello"], purpose: .holder)
        XCTAssertEqual(nothing.many?.verdicts.map(\.overall), ["cannot-tell"])
        XCTAssertTrue(nothing.failures.isEmpty)
        let forked = try await checker(["honest", "fork"]).checkMany(scans, purpose: .holder).many
        XCTAssertEqual(forked?.verdicts.last?.axes.trust, "fork")
    }

    private func checker(
        _ behaviours: [String], _ lookup: LookupPolicy = .bucket, file: String = UUID().uuidString
    ) throws -> Checker {
        try Checker(
            anchor: world.bytes("anchor"), nodes: behaviours.map(node),
            memory: FileMemory(file: folder.appendingPathComponent(file)), lookup: lookup,
            transport: LiarTransport(slowNode: node("slow")), order: { $0 })
    }

    private func ask(
        _ outcome: String, _ behaviours: [String], _ lookup: LookupPolicy = .bucket, carried: Data? = nil
    ) async throws -> Outcome {
        let question = world["outcomes"][outcome]
        let purposes: [String: Purpose] = [
            "holder": .holder, "buyer": .buyer, "dispenser": .dispenser, "receiver": .receiver,
        ]
        return try await checker(behaviours, lookup).check(
            question.text("scan"), purpose: purposes[question.text("purpose")]!, carried: carried)
    }

    private func several(
        _ name: String, _ behaviours: [String], _ lookup: LookupPolicy = .bucket, carried: Data? = nil
    ) async throws -> Outcome {
        try await checker(behaviours, lookup).check(
            world["several"][name].text("scan"), purpose: .buyer, carried: carried)
    }

    private func node(_ behaviour: String) -> URL { URL(string: world["nodes"].text(behaviour))! }

    /// What must not be believed, and not change the answer of an honest node beside it.
    private static let lies: Set = [
        "tampered", "forged-then-error", "other-status", "incomplete", "old", "other-chain", "weak-quorum", "slow",
        "cut-off", "false-alarm", "error", "garbage", "too-large", "redirect",
    ]
}

/// HTTP with a short timeout for the slow node only, so that a busy machine does not fail the others.
private struct LiarTransport: Transport {
    let slowNode: URL

    func ask(_ address: URL, body: Data?) async throws -> Data {
        try await http(address).ask(address, body: body)
    }

    func ask(_ address: URL, body: Data?, maxBytes: Int) async throws -> Data {
        try await http(address).ask(address, body: body, maxBytes: maxBytes)
    }

    private func http(_ address: URL) -> HttpTransport {
        HttpTransport(timeoutSeconds: address.absoluteString.hasPrefix(slowNode.absoluteString) ? 0.2 : 60)
    }
}
