//! The entries and the directory of the [safety list](crate::safety).

use super::{LeafFamily, SafetyKey, SafetyMeasure, SafetyScope, SafetySource};
use crate::{
    coverage::{Coverage, ItemLabel},
    encoding::{DecodeError, DecodeField, Reader, WireFormat, put_number},
    header::UnixMillis,
    identity::{Day, Lot, ProductCode},
    state::{Path, Prefix},
};
use alloc::vec::Vec;

/// One notice. Encoded as key ‖ status u8 ‖ class u8 ‖ causes u16 ‖ changed u64 ‖ keep-until day u32 ‖ optional day u32
/// ‖ (u64, for a link).
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct SafetyEntry {
    /// Its identity.
    pub key: SafetyKey,
    /// Its status.
    pub status: SafetyStatus,
    /// The most serious class that anybody has stated: 1 to 3, or 0 for none.
    pub severity: u8,
    /// The stated causes. Bit *n* stands for the recall reason *n*.
    pub causes: u16,
    /// The time of the block that last changed it.
    pub changed: UnixMillis,
    /// The last day on which the list must have it.
    pub keep_until: Day,
    /// The expiry date, if the entry names one lot that its maker has released under this very number.
    pub released_expiry: Option<Day>,
    /// For a link, the `changed` of the order that it copies. Otherwise 0.
    pub order_changed: UnixMillis,
}

/// The status of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_enums, reason = "a new variant needs a new leaf version")]
pub enum SafetyStatus {
    /// It is in force.
    Active = 0,
    /// It has been lifted or withdrawn, or another measure has replaced it.
    Lifted = 1,
    /// A regulator has dismissed the report. It may still apply to the reporter's own patients.
    Dismissed = 2,
    /// A regulator has lifted the recall of this lot, which also takes it out of older, wider orders.
    Exempt = 3,
}

/// One of the 256 parts of the list. All entries of a product are in one slice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::exhaustive_structs, reason = "a number with a unit")]
pub struct SafetySlice(pub u8);

/// The list's summary. Encoded as 256 × revision u24 ‖ leaves u32 ‖ sweep flag ‖ (path 32, if 1).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SafetyDirectory {
    revisions: Vec<u32>,
    /// The number of leaves in the list.
    pub leaves: u32,
    /// The first path whose older restrictions the list still lacks. `None` means that it is complete.
    pub sweep: Option<Path>,
}

impl SafetyEntry {
    /// Matches an item under the entry's code or an alias, whatever the status. A scope that cannot be evaluated may cover
    /// anything.
    pub fn coverage(&self, code: &ProductCode, item: &ItemLabel) -> Coverage {
        let mut item = item.clone();
        // A pack has another serial under each of its codes.
        item.serial.take_if(|_| *code != self.key.product || matches!(self.key.source, SafetySource::Link(_)));
        self.key.scope.to_recall_scope().map_or(Coverage::Possibly, |scope| scope.coverage(&item))
    }

    /// Lists the lots that a regulator has taken out of this order or link, given the other entries of its product.
    pub fn exempt_lots<'a>(&self, others: impl IntoIterator<Item = &'a Self>) -> Vec<&'a Lot> {
        let SafetyKey { product, scope, measure, source } = &self.key;
        if matches!(source, SafetySource::Report)
            || matches!(scope, SafetyScope::All | SafetyScope::Lot(_) | SafetyScope::Serial(..))
        {
            return Vec::new();
        }
        let time = |it: &Self| if it.key.is_report() { it.order_changed } else { it.changed };
        let later = others.into_iter().filter(|it| it.status == SafetyStatus::Exempt && time(it) > time(self));
        let own =
            later.filter(|it| it.key.product == *product && it.key.measure == *measure && it.key.source == *source);
        own.filter_map(|it| if let SafetyScope::Lot(lot) = &it.key.scope { Some(lot) } else { None }).collect()
    }

    /// Returns true for the report of a hold or an earlier expiry date, which is no recall.
    pub(crate) fn is_precaution(&self) -> bool {
        self.key.is_report() && self.key.measure > SafetyMeasure::Withdrawal
    }

    /// Returns true if the list may drop the entry. An active one for all lots never expires.
    pub fn has_expired(&self, today: Day) -> bool {
        self.keep_until < today && !(self.status == SafetyStatus::Active && self.key.scope == SafetyScope::All)
    }
}

impl SafetySlice {
    /// The length of a slice's path prefix, in bits.
    pub const PREFIX_BITS: u8 = 12;

    /// Returns the slice of a path in the list.
    pub const fn of(path: &Path) -> Self {
        let [first, second, ..] = *path.as_bytes();
        Self(first << 4 | second >> 4)
    }

    /// Returns the prefix of its paths.
    pub fn prefix(self) -> Prefix {
        let mut path = [self.0 << 4; 32];
        path[0] = (LeafFamily::Safety as u8) << 4 | self.0 >> 4;
        Prefix::new(&Path::new(path), Self::PREFIX_BITS)
    }

    /// Iterates over all slices.
    pub fn all() -> impl Iterator<Item = Self> {
        (0..=u8::MAX).map(Self)
    }
}

impl SafetyDirectory {
    /// The first rules version that keeps the list.
    pub const RULES_VERSION: u32 = 5;

    /// Creates the directory of an empty list.
    pub fn new(sweep: Option<Path>) -> Self {
        Self { revisions: SafetySlice::all().map(|_| 0).collect(), leaves: 0, sweep }
    }

    /// Returns a number that changes with the slice. It is only comparable within one history of the chain.
    pub fn revision(&self, slice: SafetySlice) -> u32 {
        self.revisions.get(usize::from(slice.0)).copied().unwrap_or_default()
    }

    /// Counts a change to a slice.
    pub fn note_change(&mut self, slice: SafetySlice) {
        if let Some(revision) = self.revisions.get_mut(usize::from(slice.0)) {
            *revision = (*revision + 1) % (1 << 24);
        }
    }
}

impl WireFormat for SafetyEntry {
    fn put(&self, out: &mut Vec<u8>) {
        self.key.put(out);
        out.extend_from_slice(&[self.status as u8, self.severity]);
        put_number(out, self.causes.into(), 2);
        put_number(out, self.changed.0, 8);
        put_number(out, self.keep_until.0.into(), 4);
        out.push(self.released_expiry.is_some().into());
        self.released_expiry.iter().for_each(|day| put_number(out, day.0.into(), 4));
        if matches!(self.key.source, SafetySource::Link(_)) {
            put_number(out, self.order_changed.0, 8);
        }
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for SafetyEntry {
    fn read(reader: &mut Reader<'_>) -> Self {
        use SafetyStatus::{Active, Dismissed, Exempt, Lifted};
        let key = SafetyKey::read(reader);
        let status = [Active, Lifted, Dismissed, Exempt].get(reader.number(1) as usize).copied();
        reader.require(status.is_some(), DecodeError::Value);
        let is_link = matches!(key.source, SafetySource::Link(_));
        Self {
            key,
            status: status.unwrap_or(Active),
            severity: reader.number(1) as u8,
            causes: reader.number(2) as u16,
            changed: UnixMillis(reader.number(8)),
            keep_until: Day(reader.number(4) as u32),
            released_expiry: reader.bit().then(|| Day(reader.number(4) as u32)),
            order_changed: UnixMillis(if is_link { reader.number(8) } else { 0 }),
        }
    }
}

impl WireFormat for SafetyDirectory {
    fn put(&self, out: &mut Vec<u8>) {
        self.revisions.iter().for_each(|revision| put_number(out, (*revision).into(), 3));
        put_number(out, self.leaves.into(), 4);
        out.push(self.sweep.is_some().into());
        self.sweep.iter().for_each(|path| path.put(out));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for SafetyDirectory {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            revisions: SafetySlice::all().map(|_| reader.number(3) as u32).collect(),
            leaves: reader.number(4) as u32,
            sweep: reader.bit().then(|| Path::read(reader)),
        }
    }
}
