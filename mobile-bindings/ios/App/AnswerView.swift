import PatientModel
import SwiftUI

/// The answer about the pack in hand, with its question.
struct AnswerView: View {
    @EnvironmentObject private var model: AppModel
    @State private var batch = ""

    var body: some View {
        Screen(.answerTitle) {
            if let answer = model.state.answer {
                Section {
                    VerdictPanel(card: answer.card)
                    if let question = answer.question { rows(for: question) }
                    NextStepRow(card: answer.card)
                }
                if answer.asksForBatch {
                    FieldSection(label: .printedBatch, hint: .printedBatchHint, text: $batch)
                    Button(model.labels[.compareBatch]) { model.compare(batch: batch) }
                    if let compared = answer.compared { CardSection(card: compared) }
                }
                Section { FieldRows(card: answer.card) }
                Section { actions(for: answer) }
                Section { buttons(for: answer.alternatives) }
            } else {
                ProgressView(model.labels[.checking])
            }
        }
        // A new verdict must appear at the top, wherever the pressed button was.
        .id(model.state.answer?.card.headline)
        .announcing(model.state.answer?.card.announcement)
        .announcing(model.state.answer?.compared?.announcement)
        .onChange(of: batch) { _ in model.compare(batch: nil) }
    }

    @ViewBuilder private func rows(for question: OpenQuestion) -> some View {
        Text(question.text).font(.headline).accessibilityAddTraits(.isHeader)
        ForEach(question.hints, id: \.self) { Text($0) }
        buttons(for: question.choices)
        if question.kind == .typing { Button(model.labels[.confirmNo]) { model.navigate(to: [.typeCode]) } }
    }

    @ViewBuilder private func actions(for answer: AnswerState) -> some View {
        if answer.canSave { Button(model.labels[answer.card.tone == .unknown ? .keepUnknown : .keep]) { model.save() } }
        if answer.isSaved { Text(model.labels[.kept]) }
        Button(model.labels[.recheck]) { model.checkAgain() }
        Button(model.labels[.again]) { model.navigate(to: []) }
    }

    private func buttons(for choices: [Choice]) -> some View {
        ForEach(choices, id: \.self) { choice in
            Button {
                model.choose(choice)
            } label: {
                VStack(alignment: .leading) {
                    Text(choice.label)
                    if let hint = choice.hint { Text(hint).font(.subheadline).foregroundStyle(Color.primary) }
                }
            }
        }
    }
}
