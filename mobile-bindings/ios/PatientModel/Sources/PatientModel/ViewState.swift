@_exported import MedProof

/// Everything that the views show.
public struct ViewState: Equatable, Sendable {
    /// The screens above the start screen.
    public internal(set) var path: [Route] = []
    public internal(set) var camera = CameraState.starting
    /// The answer about the pack in hand. It is nil until the check has ended.
    public internal(set) var answer: AnswerState?
    /// The saved medicines, the most urgent first.
    public internal(set) var medicines: [Card] = []
    /// The progress or failure of their check.
    public internal(set) var medicinesStatus: String?
    /// The result of the search for recalls, and then its medicines.
    public internal(set) var recalls: [Card] = []
    public internal(set) var hasMoreRecalls = false
    /// The notices for every screen: failures, and that the register is a demonstration.
    public internal(set) var notices: [String] = []
    public internal(set) var canResetMemory = false

    /// The saved medicines that the start screen shows.
    public var warnings: [Card] { medicines.filter { $0.tone == .bad || $0.tone == .warn } }
}

/// A screen.
public enum Route: Hashable, Sendable {
    case scan, typeCode, answer, medicines, recalls
}

/// The content of the answer screen.
public struct AnswerState: Equatable, Sendable {
    public let card: Card
    public internal(set) var question: OpenQuestion?
    public internal(set) var alternatives: [Choice] = []
    public internal(set) var canSave = false
    public internal(set) var isSaved = false
    /// Whether the printed batch can settle a warning.
    public internal(set) var asksForBatch = false
    /// The answer for the batch that the person has typed.
    public internal(set) var compared: Card?
}

/// The state of the scan screen.
public enum CameraState: Sendable {
    case starting, scanning, sawShopCode, sawOtherCode, denied, unavailable

    public var isRunning: Bool { [.scanning, .sawShopCode, .sawOtherCode].contains(self) }

    public var hint: Labels.Key {
        switch self {
        case .starting: .cameraStart
        case .scanning: .cameraHint
        case .sawShopCode: .shopCode
        case .sawOtherCode: .cameraOther
        case .denied: .cameraDenied
        case .unavailable: .cameraUnavailable
        }
    }
}
