import PatientModel
import SwiftUI

/// A text field with its label and hint.
struct FieldSection: View {
    @EnvironmentObject var model: AppModel
    let label: Labels.Key
    let hint: Labels.Key
    @Binding var text: String
    /// The keyboard for codes cannot type Chinese.
    var isCode = true

    var body: some View {
        Section {
            TextField(model.labels[label], text: $text)
                .font(isCode ? .body.monospaced() : .body)
                .keyboardType(isCode ? .asciiCapable : .default)
                .textInputAutocapitalization(.never)
                .autocorrectionDisabled()
        } header: {
            Text(model.labels[label])
        } footer: {
            Text(model.labels[hint])
        }
    }
}
