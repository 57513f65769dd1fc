import MedProof

/// A code in the camera's view.
public struct CameraCode: Sendable {
    /// The kind of barcode, with its ISO/IEC 15424 identifier.
    public enum Symbology: String, Sendable {
        case dataMatrix = "]d1"
        case qr = "]Q1"
        case linear = ""
    }

    let scan: String

    /// Adds the identifier that iOS omits. Without it, a check allows for keyboard errors and must name the pack.
    public init(_ text: String, _ symbology: Symbology) {
        // Of the linear kinds, only Code 128 is longer than a shop's barcode.
        let identifier = symbology == .linear && text.count > 14 ? "]C0" : symbology.rawValue
        // Twenty digits may be a trace code or a GS1 code. An identifier would rule out one of them.
        scan = text.count == 20 && text.allSatisfy(\.isNumber) ? text : identifier + text
    }

    var readings: [Reading] { parseScan(text: scan, strict: false).readings }
    var namesPack: Bool { readings.contains { $0.serial != nil } }
    var isShopCode: Bool { scan.count <= 13 && scan.allSatisfy(\.isNumber) }
}
