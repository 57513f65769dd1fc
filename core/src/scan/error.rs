//! Scan parsing errors.

/// The reason a text does not identify a medicine pack, lot, product or logistic unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ScanError {
    /// There is nothing to read.
    Empty,
    /// The text is longer than [`MAX_LEN_BYTES`](super::MAX_LEN_BYTES), or holds more than 64 elements.
    TooLong,
    /// The symbology identifier is malformed or does not match the data.
    Symbology,
    /// Strict mode: the notation needs a symbology identifier, but there is none.
    NoSymbology,
    /// The text is not in any notation used for medicines.
    NotMedicine,
    /// The data is well-formed but identifies no pack, lot, product or logistic unit.
    NoKey,
    /// The data identifies both a trade item and a logistic unit.
    TwoKeys,
    /// An Application Identifier that GS1 has not allocated.
    UnknownAi,
    /// A value has the wrong length or characters, or is not a valid date.
    BadValue,
    /// A check digit is wrong.
    CheckDigit,
    /// The data contains a patient identifier (AI 7250–7259, 8018), which is never looked up.
    PatientData,
    /// An identifier appears twice with different values, or two related values disagree.
    Contradiction,
    /// An identifier appears twice in a Digital Link.
    Repeated,
    /// Strict mode: a required identifier is missing, or two identifiers exclude each other.
    Pairing,
    /// A URL that is not a GS1 Digital Link URI.
    Link,
    /// A compressed Digital Link, which this version does not expand.
    CompressedLink,
    /// An EPC URN that is malformed or of a kind not used for medicines.
    Urn,
    /// An ISO/IEC 15434 envelope that is broken, or of a format other than 05 and 06.
    Envelope,
    /// More than four product codes.
    TooManyCodes,
    /// The data is damaged and has more than 16 possible interpretations.
    TooManyReadings,
    /// Tolerant mode: two scans arrived as one.
    TwoScans,
    /// Tolerant mode: the keyboard layout produced characters that no scanner sends, such as Cyrillic or Greek letters.
    Keyboard,
    /// Tolerant mode: a separator was lost and its position cannot be determined.
    SeparatorLost,
    /// Tolerant mode: the scan has a lot, expiry or serial but no product code. Some packs put these in a second
    /// barcode.
    NoProduct,
    /// Tolerant mode: an Italian product code (AIC) in Code 32.
    Code32,
    /// The qualifiers in a Digital Link's path are out of order. The lot must precede the serial.
    LinkOrder,
    /// Tolerant mode: a Chinese trace code has more or fewer than 20 digits.
    TraceCodeLength,
    /// Tolerant mode: labelled text has a value that is missing, given twice or not in a known form.
    Labels,
}

impl ScanError {
    /// Returns the stable reason code.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Empty => "identifier.scan.empty",
            Self::TooLong => "identifier.scan.too-long",
            Self::Symbology => "identifier.scan.symbology",
            Self::NoSymbology => "identifier.scan.no-symbology",
            Self::NotMedicine => "identifier.scan.not-a-medicine-code",
            Self::NoKey => "identifier.scan.no-key",
            Self::TwoKeys => "identifier.scan.two-keys",
            Self::UnknownAi => "identifier.scan.unknown-ai",
            Self::BadValue => "identifier.scan.bad-value",
            Self::CheckDigit => "identifier.scan.check-digit",
            Self::PatientData => "identifier.scan.patient-data",
            Self::Contradiction => "identifier.scan.contradiction",
            Self::Repeated => "identifier.scan.repeated",
            Self::Pairing => "identifier.scan.pairing",
            Self::Link => "identifier.scan.link",
            Self::CompressedLink => "identifier.scan.compressed-link",
            Self::Urn => "identifier.scan.urn",
            Self::Envelope => "identifier.scan.envelope",
            Self::TooManyCodes => "identifier.scan.too-many-codes",
            Self::TooManyReadings => "identifier.scan.too-many-readings",
            Self::TwoScans => "identifier.scan.two-scans",
            Self::Keyboard => "identifier.scan.keyboard",
            Self::SeparatorLost => "identifier.scan.separator-lost",
            Self::NoProduct => "identifier.scan.no-product",
            Self::Code32 => "identifier.scan.code-32",
            Self::LinkOrder => "identifier.scan.link-order",
            Self::TraceCodeLength => "identifier.scan.trace-code-length",
            Self::Labels => "identifier.scan.labels",
        }
    }
}

impl core::fmt::Display for ScanError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.code())
    }
}

impl core::error::Error for ScanError {}
