import PatientModel
import SwiftUI

/// The navigation between the screens.
struct RootView: View {
    @EnvironmentObject private var model: AppModel
    @Environment(\.scenePhase) private var scenePhase

    var body: some View {
        NavigationStack(path: Binding<[Route]>(get: { model.state.path }, set: { model.navigate(to: $0) })) {
            StartView().navigationDestination(for: Route.self) { route in
                switch route {
                case .scan: ScanView()
                case .typeCode: TypeCodeView()
                case .answer: AnswerView()
                case .medicines: MedicinesView()
                case .recalls: RecallsView()
                }
            }
        }
        .task(id: scenePhase) {
            if scenePhase == .active { model.activate() }
        }
    }
}
