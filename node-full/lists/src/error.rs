//! Errors for a list or one of its rows. Each has a stable code and placeholder values; the message texts are in the
//! message catalogue.

use std::fmt;

/// An error or note about a list, with the row, column and value concerned.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListError {
    code: Code,
    values: Vec<(&'static str, String)>,
}

/// The result type of list operations.
pub type Result<T = ()> = std::result::Result<T, ListError>;

macro_rules! codes {
    ($($name:ident = $text:literal,)*) => {
        /// The code of a list error or note.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[non_exhaustive]
        pub enum Code { $(#[doc = concat!("`", $text, "`")] $name,)* }

        impl Code {
            /// Returns the stable code string, which is the key in the message catalogue.
            pub const fn as_str(self) -> &'static str {
                match self { $(Self::$name => $text,)* }
            }

            /// Looks up a code by its string.
            pub fn find(text: &str) -> Option<Self> {
                [$(Self::$name,)*].into_iter().find(|code| code.as_str() == text)
            }
        }
    };
}

codes! {
    Above = "list.above",
    BecameDate = "list.became-date",
    Broken = "list.broken",
    CaseDiffers = "list.case-differs",
    CaseIncomplete = "list.case-incomplete",
    CaseLarge = "list.case-large",
    CaseMedicine = "list.case-medicine",
    CaseParent = "list.case-parent",
    CaseTwice = "list.case-twice",
    Cells = "list.cells",
    Character = "list.character",
    ChinaCode = "list.china-code",
    Choice = "list.choice",
    CodeTwice = "list.code-twice",
    ColumnAbsent = "list.column-absent",
    ColumnNationalCode = "list.column-national-code",
    ColumnUnit = "list.column-unit",
    ColumnUnused = "list.column-unused",
    ColumnValues = "list.column-values",
    Columns = "list.columns",
    Complex = "list.complex",
    Damaged = "list.damaged",
    Date = "list.date",
    DateMonth = "list.date-month",
    Dates = "list.dates",
    DatesMixed = "list.dates-mixed",
    Differs = "list.differs",
    Empty = "list.empty",
    Encoding = "list.encoding",
    Expired = "list.expired",
    ExpiryDiffers = "list.expiry-differs",
    ExpiryRegistered = "list.expiry-registered",
    HeadingRow = "list.heading-row",
    HeadingTwice = "list.heading-twice",
    HeadingsUnknown = "list.headings-unknown",
    IssuerOther = "list.issuer-other",
    Kind = "list.kind",
    Large = "list.large",
    LoggerAlarm = "list.logger-alarm",
    LoggerChoice = "list.logger-choice",
    LoggerClock = "list.logger-clock",
    LoggerColumn = "list.logger-column",
    LoggerColumns = "list.logger-columns",
    LoggerDates = "list.logger-dates",
    LoggerDeviceAbsent = "list.logger-device-absent",
    LoggerDevices = "list.logger-devices",
    LoggerEmpty = "list.logger-empty",
    LoggerSensors = "list.logger-sensors",
    LoggerTables = "list.logger-tables",
    LoggerTime = "list.logger-time",
    LoggerUnit = "list.logger-unit",
    LoggerZone = "list.logger-zone",
    LoggerZoneName = "list.logger-zone-name",
    Lot = "list.lot",
    LotHeld = "list.lot-held",
    LotRegistered = "list.lot-registered",
    MappingAbsent = "list.mapping-absent",
    MappingWidth = "list.mapping-width",
    Ndc = "list.ndc",
    NoCodes = "list.no-codes",
    NoExpiry = "list.no-expiry",
    NoLot = "list.no-lot",
    NoName = "list.no-name",
    NoNameColumn = "list.no-name-column",
    NoProduct = "list.no-product",
    NoteApostrophe = "list.note.apostrophe",
    NoteCaseRows = "list.note.case-rows",
    NoteCases = "list.note.cases",
    NoteColumns = "list.note.columns",
    NoteDescribed = "list.note.described",
    NoteEncoding = "list.note.encoding",
    NoteLedger = "list.note.ledger",
    NoteNoLot = "list.note.no-lot",
    NoteExpiry = "list.note.expiry",
    NoteQuantityColumn = "list.note.quantity-column",
    NoteQuantityUnused = "list.note.quantity-unused",
    NoteOwnCodes = "list.note.own-codes",
    NoteOwnGoods = "list.note.own-goods",
    NotePlaceholder = "list.note.placeholder",
    NoteSheet = "list.note.sheet",
    NoteSheetSkipped = "list.note.sheet-skipped",
    NoteShortened = "list.note.shortened",
    NoteStatus = "list.note.status",
    NoteTwice = "list.note.twice",
    NoteValues = "list.note.values",
    NoteZeros = "list.note.zeros",
    Number = "list.number",
    Old = "list.old",
    OtherLot = "list.other-lot",
    PackLevel = "list.pack-level",
    Product = "list.product",
    ProductAbsent = "list.product-absent",
    Pzn = "list.pzn",
    Quantity = "list.quantity",
    QuantityMerged = "list.quantity-merged",
    QuantityReceived = "list.quantity-received",
    QuantitySerials = "list.quantity-serials",
    QuantityUnusable = "list.quantity-unusable",
    Quote = "list.quote",
    Refused = "list.refused",
    RelationEmpty = "list.relation-empty",
    RelationEvent = "list.relation-event",
    RelationMissing = "list.relation-missing",
    RelationXml = "list.relation-xml",
    Rounded = "list.rounded",
    Rows = "list.rows",
    Scan = "list.scan",
    Serial = "list.serial",
    SerialTwice = "list.serial-twice",
    Serials = "list.serials",
    Sheet = "list.sheet",
    SplitFlag = "list.split-flag",
    Status = "list.status",
    Text = "list.text",
    Wide = "list.wide",
    Write = "list.write",
    RecallTable = "list.recall-table",
    HiddenRow = "list.hidden-row",
    Lots = "list.lots",
    NoteExpired = "list.note.expired",
    NotePrice = "list.note.price",
    NotePriceKept = "list.note.price-kept",
}

impl ListError {
    /// Creates an error without values.
    pub const fn new(code: Code) -> Self {
        Self { code, values: Vec::new() }
    }

    /// Adds a value for the placeholder `name`.
    #[must_use]
    pub fn with(mut self, name: &'static str, value: impl fmt::Display) -> Self {
        self.values.push((name, shortened(&value.to_string())));
        self
    }

    /// Sets the spreadsheet row number, unless it is already set.
    #[must_use]
    pub fn in_row(self, row: u32) -> Self {
        if self.row().is_some() { self } else { self.with("row", row) }
    }

    /// Returns the code.
    pub const fn code(&self) -> Code {
        self.code
    }

    /// Returns the placeholder values for the message.
    pub fn values(&self) -> &[(&'static str, String)] {
        &self.values
    }

    /// Returns the one-based row number, if the error concerns a single row.
    pub fn row(&self) -> Option<u32> {
        self.value("row")?.parse().ok()
    }

    /// Returns the value of a placeholder.
    pub fn value(&self, name: &str) -> Option<&str> {
        self.values.iter().find(|(known, _)| *known == name).map(|(_, value)| value.as_str())
    }
}

impl fmt::Display for ListError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.code.as_str())?;
        self.values.iter().try_for_each(|(name, value)| write!(formatter, " {name}=`{value}`"))
    }
}

impl std::error::Error for ListError {}

/// Truncates a value and puts it on one line, for use in a message.
fn shortened(value: &str) -> String {
    let line: String = value.chars().map(|c| if c.is_control() { ' ' } else { c }).take(MAX_VALUE_CHARS + 1).collect();
    match line.char_indices().nth(MAX_VALUE_CHARS) {
        Some((end, _)) => format!("{}…", line.get(..end).unwrap_or_default()),
        None => line,
    }
}

pub(crate) const MAX_VALUE_CHARS: usize = 80;
