//! The data that follows an event's fields when the event runs contracts.
//!
//! ```text
//! attachment = 0xC7 ‖ overrides ‖ units ‖ packs                               (not all three empty)
//! overrides  = count u8 (≤ 4) ‖ count × (contract u32 ‖ skip flag), ascending ‖ reason bytes16, if count > 0
//! units      = count u16 ‖ count × unit ref
//! packs      = count u8 (≤ 5) ‖ count × packs as in kind 1303
//! ```

use super::MAX_CONTRACTS_PER_KIND;
use crate::body::{
    PackIdList,
    field::{BodyField, MAX_ITEMS, fields},
};
use medproof_core::{
    encoding::{DecodeError, Reader, put_bytes16, put_count16},
    identity::PackId,
    leaf::{ContractId, ParentUnitId},
};

/// The sender's overrides, and the contents of the event's cases and pallets.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "an attachment has these parts in rules version 3")]
pub struct ContractAttachment {
    /// The contracts whose refusal the sender sets aside, in ascending order.
    pub overrides: Vec<Override>,
    /// The reason for the overrides.
    pub reason: String,
    /// The units inside the event's units, at any depth. A unit's leaf only counts its children.
    pub units: Vec<ParentUnitId>,
    /// The packs inside the event's units, at any depth.
    pub packs: Vec<PackId>,
}

fields! {
    /// The override of one contract.
    Override {
        /// The contract.
        contract: ContractId,
        /// Whether the contract is not run at all. Otherwise it runs, and only its refusal is ignored. A contract that
        /// fails must be skipped, because a failure can depend on the engine's version.
        is_skipped: bool,
    }
}

/// Maximum number of packs inside the units of an event that runs contracts.
pub const MAX_CONTENTS_PACKS: usize = MAX_PACK_LISTS * MAX_ITEMS;

/// Maximum length of an override's reason.
pub const MAX_REASON_BYTES: usize = 600;

impl ContractAttachment {
    /// Returns true if there is nothing to attach.
    pub const fn is_empty(&self) -> bool {
        self.overrides.is_empty() && self.units.is_empty() && self.packs.is_empty()
    }

    /// Appends the attachment to an encoded body, unless it is empty.
    pub fn append_to(&self, body: &mut Vec<u8>) {
        if self.is_empty() {
            return;
        }
        body.extend([MARKER, u8::try_from(self.overrides.len()).unwrap_or(u8::MAX)]);
        self.overrides.iter().for_each(|entry| entry.put(body));
        if !self.overrides.is_empty() {
            put_bytes16(body, self.reason.as_bytes());
        }
        put_count16(body, self.units.len());
        self.units.iter().for_each(|unit| unit.put(body));
        body.push(u8::try_from(self.packs.len().div_ceil(MAX_ITEMS)).unwrap_or(u8::MAX));
        self.packs.chunks(MAX_ITEMS).for_each(|packs| PackIdList(packs.to_vec()).put(body));
    }

    /// Reads an attachment if one follows.
    pub(crate) fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let mut attachment = Self::default();
        if reader.rest().first() != Some(&MARKER) {
            return Ok(attachment);
        }
        reader.u8()?;
        for _ in 0..count8(reader, MAX_CONTRACTS_PER_KIND)? {
            attachment.overrides.push(Override::get(reader)?);
        }
        if !attachment.overrides.is_sorted_by(|a, b| a.contract < b.contract) {
            return Err(DecodeError::Order);
        }
        if !attachment.overrides.is_empty() {
            let reason = reader.bytes16(1..=MAX_REASON_BYTES)?;
            attachment.reason = String::from_utf8(reason.to_vec()).map_err(|_| DecodeError::Text)?;
        }
        let count = reader.count16(0..=MAX_ITEMS, 12)?;
        attachment.units = reader.list(count)?;
        for _ in 0..count8(reader, MAX_PACK_LISTS)? {
            attachment.packs.extend(PackIdList::get(reader)?.0);
        }
        if attachment.is_empty() { Err(DecodeError::Value) } else { Ok(attachment) }
    }

    /// Returns the override of `contract`, if there is one.
    pub(crate) fn override_of(&self, contract: ContractId) -> Option<&Override> {
        self.overrides.iter().find(|entry| entry.contract == contract)
    }
}

fn count8(reader: &mut Reader<'_>, max: usize) -> Result<usize, DecodeError> {
    Some(usize::from(reader.u8()?)).filter(|count| *count <= max).ok_or(DecodeError::Bounds)
}

const MARKER: u8 = 0xc7;
const MAX_PACK_LISTS: usize = 5;
