import PatientModel
import SwiftUI

/// The form for typing a code.
struct TypeCodeView: View {
    @EnvironmentObject private var model: AppModel
    @State private var code = TypedCode()

    var body: some View {
        Screen(.typeCode) {
            FieldSection(label: .product, hint: .productHint, text: $code.product)
            FieldSection(label: .serial, hint: .serialHint, text: $code.serial)
            FieldSection(label: .lot, hint: .lotHint, text: $code.batch)
            Section {
                if let advice = code.advice { Text(model.labels[advice]) }
                Button(model.labels[code.action]) { model.submit(code) }.disabled(!code.canSubmit)
            }
        }
    }
}
