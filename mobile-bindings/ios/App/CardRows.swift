import PatientModel
import SwiftUI

/// A verdict with its next step.
struct CardSection: View {
    let card: Card

    var body: some View {
        Section {
            VerdictPanel(card: card)
            NextStepRow(card: card)
        }
    }
}

/// The verdict in its tone's colour. A symbol and the words carry the meaning too.
struct VerdictPanel: View {
    let card: Card

    var body: some View {
        VStack(alignment: .leading, spacing: 8) {
            Image(systemName: style.symbol).font(.largeTitle).accessibilityHidden(true)
            if !card.name.isEmpty { Text(card.name).font(.headline) }
            Text(card.headline).font(.title2.bold())
            ForEach(card.lines, id: \.self) { Text($0) }
            if let checkedAt = card.checkedAt { Text(checkedAt).font(.subheadline) }
        }
        .padding(.vertical, 8)
        .foregroundStyle(Color.white)
        .accessibilityElement(children: .combine)
        .accessibilityAddTraits(.isHeader)
        .listRowBackground(style.colour)
    }

    private var style: (symbol: String, colour: Color) {
        switch card.tone {
        case .bad: ("xmark.octagon.fill", rgb(179, 36, 28))
        case .warn: ("exclamationmark.triangle.fill", rgb(143, 82, 0))
        case .cannotTell: ("minus.circle.fill", rgb(70, 82, 94))
        case .unknown: ("questionmark.diamond.fill", rgb(69, 71, 155))
        case .note: ("info.circle.fill", rgb(36, 80, 127))
        case .ok: ("checkmark.circle.fill", rgb(10, 107, 57))
        }
    }

    private func rgb(_ red: Double, _ green: Double, _ blue: Double) -> Color {
        Color(red: red / 255, green: green / 255, blue: blue / 255)
    }
}

/// The step that the person should take.
struct NextStepRow: View {
    let card: Card

    var body: some View {
        if let next = card.next {
            VStack(alignment: .leading, spacing: 4) {
                Text(next.title).font(.headline)
                Text(next.text)
            }
            .accessibilityElement(children: .combine)
        }
    }
}

/// The values to compare with the pack.
struct FieldRows: View {
    let card: Card

    var body: some View {
        ForEach(card.fields, id: \.self) { field in
            VStack(alignment: .leading) {
                Text(field.label).font(.subheadline)
                Text(field.value).font(.title3.monospaced()).speechSpellsOutCharacters()
            }
            .accessibilityElement(children: .combine)
        }
    }
}
