import Foundation

/// The app's own texts in one language. Everything about a medicine comes from its answer instead.
public struct Labels: Sendable {
    /// The name of a text in the `Texts` folder.
    public enum Key: String, CaseIterable, Sendable {
        case startTitle, startIntro, scanCode, typeCode, limits, fingerprint
        case cameraStart, cameraHint, cameraOther, shopCode, cameraDenied, cameraUnavailable, openSettings
        case product, productHint, serial, serialHint, lot, lotHint, productMissing, serialMissing, productOnly, goOn
        case answerTitle, checking, confirmNo, keep, keepUnknown, kept, recheck, again
        case codeProduct, codeSerial, codeUnit, codeLot, codeExpiry
        case cabinetTitle, cabinetIntro, cabinetEmpty, cabinetAll, cabinetOpen, cabinetRemove, noBackgroundCheck
        case recallsLink, recallsTitle, recallsName, recallsNameHint, recallsSearch, recallsMore
        case printedBatch, printedBatchHint, printedBatchWrong, compareBatch
        case storageFailed, damagedMedicine, damagedMemory, resetMemory
        case noStart = "app.noStart"
        case noStartDetail = "app.noStartDetail"
        case unconfirmed = "app.unconfirmed"
        case privacyPolicy = "app.privacyPolicy"
        case checkedAt = "app.checkedAt"
        case openToAnswer = "app.openToAnswer"
    }

    /// The language tag: `en` or `zh-Hans`.
    public let language: String
    private var texts: [String: String] = [:]

    init(language preferred: String) {
        language = preferred.hasPrefix("zh") ? "zh-Hans" : "en"
        for name in ["words-\(language)", "ios-\(language)"] {
            let file = Bundle.module.url(forResource: name, withExtension: "properties", subdirectory: "Texts")
            let content = file.flatMap { try? String(contentsOf: $0, encoding: .utf8) } ?? ""
            for line in content.split(whereSeparator: \.isNewline) {
                let parts = line.split(separator: "=", maxSplits: 1).map(String.init)
                if parts.count == 2 { texts[parts[0]] = parts[1] }
            }
        }
    }

    public subscript(key: Key) -> String { texts[key.rawValue] ?? key.rawValue }

    func checked(at time: Date) -> String {
        let format = Date.FormatStyle(date: .long, time: .shortened, locale: Locale(identifier: language))
        return self[.checkedAt].replacingOccurrences(of: "{time}", with: time.formatted(format))
    }
}
