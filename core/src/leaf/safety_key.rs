//! The key of an entry in the safety list: which goods, which measure, and on whose word.

use crate::{
    coverage::{LotKey, LotRange, RecallScope},
    encoding::{DecodeError, DecodeField, Reader, WireFormat, put_number},
    identity::{Day, Lot, ProductCode, Serial},
};
use alloc::vec::Vec;

/// The identity of an entry. Encoded as product code ‖ scope ‖ measure ‖ source.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct SafetyKey {
    /// The product, which need not be on the ledger.
    pub product: ProductCode,
    /// The affected goods.
    pub scope: SafetyScope,
    /// The measure.
    pub measure: SafetyMeasure,
    /// The authority behind it.
    pub source: SafetySource,
}

/// The authority behind an entry.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::exhaustive_enums, reason = "a new variant needs a new leaf version")]
pub enum SafetySource {
    /// The order of an issuer or regulator.
    Order,
    /// The report of a hospital or pharmacy.
    Report,
    /// The order for this other code, which a hospital or pharmacy reports to be the same medicine.
    Link(ProductCode),
}

/// The goods that an entry names, as its sender spelt them. Only the [matcher](crate::coverage) interprets them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::exhaustive_enums, reason = "a new variant needs a new leaf version")]
pub enum SafetyScope {
    /// All lots, also future ones.
    All,
    /// One lot.
    Lot(Lot),
    /// The lots between two numbers.
    Range(Lot, Lot),
    /// The lots that start like this.
    Prefix(Lot),
    /// The lots that end like this.
    Suffix(Lot),
    /// The lots that expire on these days or between them.
    Expiry(Day, Day),
    /// One pack, with its lot if that is known.
    Serial(Serial, Option<Lot>),
}

/// The reason why listed goods must not be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::exhaustive_enums, reason = "a new variant needs a new leaf version")]
pub enum SafetyMeasure {
    /// They are recalled.
    Recall,
    /// They are withdrawn from the market.
    Withdrawal,
    /// They are locked.
    Lock,
    /// They are in quarantine.
    Quarantine,
    /// They expire on this day, before their printed date. Only a report has this measure.
    Expiry(Day),
}

impl SafetyKey {
    /// Returns true if the entry rests on the word of a hospital or pharmacy.
    pub const fn is_report(&self) -> bool {
        !matches!(self.source, SafetySource::Order)
    }

    /// Returns the key of the order that a link copies.
    pub fn linked_order(&self) -> Option<Self> {
        let SafetySource::Link(product) = &self.source else { return None };
        Some(Self { product: product.clone(), source: SafetySource::Order, ..self.clone() })
    }
}

impl SafetyScope {
    /// Returns the scope for the matcher, or `None` for a range that it cannot order.
    pub fn to_recall_scope(&self) -> Option<RecallScope> {
        Some(match self {
            Self::All => RecallScope::All,
            Self::Lot(lot) => RecallScope::Lot(lot.into()),
            Self::Range(first, last) => RecallScope::Range(LotRange::new(first.into(), last.into())?),
            Self::Prefix(start) => RecallScope::Prefix(start.into()),
            Self::Suffix(end) => RecallScope::Suffix(end.into()),
            Self::Expiry(first, last) => RecallScope::Expiry(*first..=*last),
            Self::Serial(serial, lot) => RecallScope::Serial(serial.clone(), lot.as_ref().map(LotKey::from)),
        })
    }

    /// Converts the matcher's scope. Returns `None` if a number is too long for the ledger.
    pub fn from_recall_scope(scope: &RecallScope) -> Option<Self> {
        let lot = |key: &LotKey| Lot::new(key.as_str()).ok();
        Some(match scope {
            RecallScope::All => Self::All,
            RecallScope::Lot(key) => Self::Lot(lot(key)?),
            RecallScope::Range(range) => {
                let [first, last] = range.ends().map(lot);
                Self::Range(first?, last?)
            }
            RecallScope::Prefix(start) => Self::Prefix(lot(start)?),
            RecallScope::Suffix(end) => Self::Suffix(lot(end)?),
            RecallScope::Expiry(days) => Self::Expiry(*days.start(), *days.end()),
            RecallScope::Serial(serial, key) => Self::Serial(serial.clone(), key.as_ref().and_then(lot)),
        })
    }

    fn put(&self, out: &mut Vec<u8>) {
        let mut put_lots = |tag, lots: &[&Lot]| {
            out.push(tag);
            lots.iter().for_each(|lot| lot.put(out));
        };
        match self {
            Self::All => put_lots(0, &[]),
            Self::Lot(lot) => put_lots(1, &[lot]),
            Self::Range(first, last) => put_lots(2, &[first, last]),
            Self::Prefix(start) => put_lots(3, &[start]),
            Self::Suffix(end) => put_lots(4, &[end]),
            Self::Expiry(first, last) => {
                out.push(5);
                [first, last].iter().for_each(|day| put_number(out, day.0.into(), 4));
            }
            Self::Serial(serial, lot) => {
                out.push(6);
                serial.put(out);
                out.push(lot.is_some().into());
                lot.iter().for_each(|lot| lot.put(out));
            }
        }
    }

    fn read(reader: &mut Reader<'_>) -> Self {
        match reader.number(1) {
            1 => Self::Lot(Lot::read(reader)),
            2 => Self::Range(Lot::read(reader), Lot::read(reader)),
            3 => Self::Prefix(Lot::read(reader)),
            4 => Self::Suffix(Lot::read(reader)),
            5 => {
                let [first, last] = [(); 2].map(|()| Day(reader.number(4) as u32));
                reader.require(first <= last, DecodeError::Value);
                Self::Expiry(first, last)
            }
            6 => Self::Serial(Serial::read(reader), reader.bit().then(|| Lot::read(reader))),
            tag => {
                reader.require(tag == 0, DecodeError::Value);
                Self::All
            }
        }
    }
}

impl WireFormat for SafetyKey {
    fn put(&self, out: &mut Vec<u8>) {
        self.product.put(out);
        self.scope.put(out);
        match self.measure {
            SafetyMeasure::Recall => out.push(0),
            SafetyMeasure::Withdrawal => out.push(1),
            SafetyMeasure::Lock => out.push(2),
            SafetyMeasure::Quarantine => out.push(3),
            SafetyMeasure::Expiry(day) => {
                out.push(4);
                put_number(out, day.0.into(), 4);
            }
        }
        match &self.source {
            SafetySource::Order => out.push(0),
            SafetySource::Report => out.push(1),
            SafetySource::Link(product) => {
                out.push(2);
                product.put(out);
            }
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for SafetyKey {
    fn read(reader: &mut Reader<'_>) -> Self {
        use SafetyMeasure::{Expiry, Lock, Quarantine, Recall, Withdrawal};
        let product = ProductCode::read(reader);
        let scope = SafetyScope::read(reader);
        let tag = reader.number(1) as usize;
        let plain = [Recall, Withdrawal, Lock, Quarantine].get(tag).copied();
        let measure = plain.unwrap_or_else(|| Expiry(Day(reader.number(4) as u32)));
        let source = match reader.number(1) {
            1 => SafetySource::Report,
            2 => SafetySource::Link(ProductCode::read(reader)),
            tag => {
                reader.require(tag == 0, DecodeError::Value);
                SafetySource::Order
            }
        };
        reader.require(plain.is_some() || (tag == 4 && matches!(source, SafetySource::Report)), DecodeError::Value);
        Self { product, scope, measure, source }
    }
}
