import Foundation
import MedProof

/// An answer as text to draw, on the answer screen or in the list.
public struct Card: Identifiable, Equatable, Sendable {
    /// A value to compare with the pack.
    public struct Field: Hashable, Sendable {
        public let label: String
        public let value: String
    }

    public let id: String
    public internal(set) var name = ""
    public internal(set) var tone = Tone.cannotTell
    public internal(set) var headline: String
    public internal(set) var lines: [String] = []
    public internal(set) var next: NextStep?
    public internal(set) var fields: [Field] = []
    public internal(set) var checkedAt: String?

    /// The text that VoiceOver announces.
    public var announcement: String { ([headline, name] + lines).joined(separator: "\n") }
}

extension Card {
    init(id: String, _ answer: Assessment, _ labels: Labels) {
        self.init(id: id, tone: answer.tone, headline: answer.headline, lines: answer.lines, next: answer.next)
        let item = answer.item
        let product = item?.product?.split(separator: ":", maxSplits: 1).last.map(String.init)
        let values: [(Labels.Key, String?)] = [
            (.codeProduct, product), (.codeSerial, item?.serial), (.codeUnit, item?.sscc), (.codeLot, item?.batch),
            (.codeExpiry, item?.expiryDate),
        ]
        fields = values.compactMap { key, value in value.map { Field(label: labels[key], value: printable($0)) } }
        // An unreadable code may be a person's, as on a wristband, so it is never shown.
        name = answer.medicine?.label ?? fields.first?.value ?? ""
        checkedAt = answer.checkedAt.map(labels.checked)
    }

    /// Returns a grey card that names the medicine and shows `status` in place of its answer.
    func withheld(_ status: String) -> Card { Card(id: id, name: name, headline: status, fields: fields) }
}

extension RecallSearch {
    /// The summary, and then each medicine.
    var cards: [Card] {
        let listed = medicines.enumerated().map {
            Card(id: "\($0)", name: $1.manufacturer, tone: $1.tone, headline: $1.label, lines: $1.lines)
        }
        return [Card(id: "", tone: tone, headline: headline, lines: lines, next: next)] + listed
    }
}

/// Replaces invisible characters. A bidirectional override could make one number read as another.
func printable(_ text: String) -> String {
    let hidden: [Unicode.GeneralCategory] = [.control, .format, .lineSeparator, .paragraphSeparator]
    return text.unicodeScalars.map { hidden.contains($0.properties.generalCategory) ? "\u{FFFD}" : String($0) }.joined()
}
