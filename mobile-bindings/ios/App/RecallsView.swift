import PatientModel
import SwiftUI

/// The current recalls, with a search by name and batch.
struct RecallsView: View {
    @EnvironmentObject private var model: AppModel
    @State private var name = ""
    @State private var batch = ""

    var body: some View {
        Screen(.recallsTitle) {
            FieldSection(label: .recallsName, hint: .recallsNameHint, text: $name, isCode: false)
            FieldSection(label: .lot, hint: .printedBatchHint, text: $batch)
            Button(model.labels[.recallsSearch]) { model.searchRecalls(name: name, batch: batch) }
            ForEach(model.state.recalls) { CardSection(card: $0) }
            if model.state.hasMoreRecalls {
                Button(model.labels[.recallsMore]) { model.searchRecalls(name: name, batch: batch, more: true) }
            }
        }
        .onChange(of: [name, batch]) { _ in model.clearRecalls() }
        .announcing(model.state.recalls.first?.announcement)
    }
}
