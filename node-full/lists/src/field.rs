//! The fields that a column of a list can hold.

/// The meaning of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ColumnKind {
    /// A complete pack code: a GS1 element string, a Chinese drug trace code or a URL.
    Code,
    /// A product's code: a GTIN, or `scheme:code`.
    Product,
    /// A German pharmacy product number.
    Pzn,
    /// The product name, in any language.
    Name,
    /// The Chinese name.
    NameZh,
    /// The English name.
    NameEn,
    /// The marketing authorisation holder.
    Holder,
    /// The dosage form.
    Form,
    /// The strength.
    Strength,
    /// The contents of a pack.
    PackSize,
    /// The approval number.
    ApprovalNumber,
    /// The ATC code.
    Atc,
    /// The lowest storage temperature, in °C.
    MinCelsius,
    /// The highest storage temperature, in °C.
    MaxCelsius,
    /// The lowest storage temperature, in °F.
    MinFahrenheit,
    /// The highest storage temperature, in °F.
    MaxFahrenheit,
    /// The minutes that a pack may spend outside its storage temperatures.
    OutsideMinutes,
    /// The lot number.
    Lot,
    /// The expiry date.
    Expiry,
    /// The serial number.
    Serial,
    /// The number of packs without serials.
    Quantity,
    /// The status of the row's stock. Only usable stock is imported.
    Status,
    /// A column that is not imported, such as a row number.
    Other,
    /// The unit that the row's quantity counts, such as boxes or tablets.
    Unit,
    /// The store, shelf or ward that has the row's stock.
    Location,
    /// The medicine's code in the hospital's own system. It also identifies a medicine without a barcode.
    OwnCode,
    /// The purchase price of one of the row's units.
    Cost,
    /// The selling price of one of the row's units.
    Price,
    /// The storage conditions in words, such as `2-8 °C`.
    Storage,
}

impl ColumnKind {
    /// Returns the field's name in commands and requests.
    pub fn name(self) -> &'static str {
        NAMES.iter().find(|(field, _)| *field == self).map_or("", |(_, name)| name)
    }

    /// Looks up a field by its name.
    pub fn from_name(name: &str) -> Option<Self> {
        NAMES.iter().find(|(_, known)| *known == name).map(|(field, _)| *field)
    }

    /// Returns the field that this one fills. A list has at most one column for each, unless it is repeatable.
    pub(crate) const fn slot(self) -> Self {
        match self {
            Self::MinFahrenheit => Self::MinCelsius,
            Self::MaxFahrenheit => Self::MaxCelsius,
            field => field,
        }
    }

    /// Returns true if several columns may have this field.
    pub(crate) const fn is_repeatable(self) -> bool {
        matches!(self, Self::Status | Self::Other)
    }

    /// Returns true for a field that identifies the product.
    pub(crate) const fn is_identifier(self) -> bool {
        matches!(self, Self::Code | Self::Product | Self::Pzn)
    }

    /// Returns true for the product's name in any language.
    pub(crate) const fn is_name(self) -> bool {
        matches!(self, Self::Name | Self::NameZh | Self::NameEn)
    }

    /// Returns true for a storage temperature, or the time allowed outside it.
    pub(crate) const fn is_limit(self) -> bool {
        matches!(self.slot(), Self::MinCelsius | Self::MaxCelsius | Self::OutsideMinutes | Self::Storage)
    }

    /// Returns true for a detail of the product, which is read only together with its name.
    pub(crate) const fn is_detail(self) -> bool {
        self.is_limit()
            || matches!(
                self,
                Self::Holder | Self::Form | Self::Strength | Self::PackSize | Self::ApprovalNumber | Self::Atc
            )
    }
}

const NAMES: [(ColumnKind, &str); 29] = [
    (ColumnKind::Code, "code"),
    (ColumnKind::Product, "gtin"),
    (ColumnKind::Pzn, "pzn"),
    (ColumnKind::Name, "name"),
    (ColumnKind::NameZh, "name-zh"),
    (ColumnKind::NameEn, "name-en"),
    (ColumnKind::Holder, "holder"),
    (ColumnKind::Form, "form"),
    (ColumnKind::Strength, "strength"),
    (ColumnKind::PackSize, "pack-size"),
    (ColumnKind::ApprovalNumber, "approval-number"),
    (ColumnKind::Atc, "atc"),
    (ColumnKind::MinCelsius, "min-celsius"),
    (ColumnKind::MaxCelsius, "max-celsius"),
    (ColumnKind::MinFahrenheit, "min-fahrenheit"),
    (ColumnKind::MaxFahrenheit, "max-fahrenheit"),
    (ColumnKind::OutsideMinutes, "minutes-outside"),
    (ColumnKind::Lot, "lot"),
    (ColumnKind::Expiry, "expiry"),
    (ColumnKind::Serial, "serial"),
    (ColumnKind::Quantity, "quantity"),
    (ColumnKind::Unit, "unit"),
    (ColumnKind::Location, "location"),
    (ColumnKind::OwnCode, "own-code"),
    (ColumnKind::Cost, "cost"),
    (ColumnKind::Price, "price"),
    (ColumnKind::Storage, "storage"),
    (ColumnKind::Status, "status"),
    (ColumnKind::Other, "ignore"),
];
