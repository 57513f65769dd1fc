import PatientModel
import SwiftUI

/// The start screen, with the warnings about saved medicines first.
struct StartView: View {
    @EnvironmentObject private var model: AppModel

    var body: some View {
        Screen(.startTitle) {
            ForEach(model.state.warnings) { CardSection(card: $0) }
            Section {
                Text(model.labels[.startIntro])
                link(.scan, .scanCode, symbol: "barcode.viewfinder")
                link(.typeCode, .typeCode, symbol: "keyboard")
                link(.recalls, .recallsLink, symbol: "magnifyingglass")
            }
            Section {
                link(.medicines, .cabinetTitle, symbol: "pills")
                if let status = model.state.medicinesStatus { Text(status) }
            }
            Section {
                Text(model.labels[.limits])
                if let register = model.register {
                    LabeledContent(model.labels[.fingerprint], value: register.fingerprint)
                }
                if let url = privacyPolicy { Link(model.labels[.privacyPolicy], destination: url) }
            }
        }
        .announcing(model.state.warnings.first?.announcement)
    }

    private var privacyPolicy: URL? {
        (Bundle.main.object(forInfoDictionaryKey: "MedProofPrivacyPolicy") as? String).flatMap { URL(string: $0) }
    }

    private func link(_ route: Route, _ label: Labels.Key, symbol: String) -> some View {
        NavigationLink(value: route) { Label(model.labels[label], systemImage: symbol).font(.title3) }
    }
}
