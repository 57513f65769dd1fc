//! The event kinds that can run a contract.

use crate::body::{Act, OUTSIDE, field::BodyField, number};
use medproof_core::{
    encoding::{DecodeError, Reader},
    event::EventKind,
    identity::MemberId,
};

/// The kinds that can run a contract, in the order of their bits in a [`TriggerSet`]. Recalls, holds, returns,
/// temperature readings and dispensing are absent, so no contract can block them.
pub const TRIGGERS: [EventKind; 11] = [
    number::LOT_RELEASE,
    number::PACK_REGISTER,
    number::PACK_RECORD,
    number::ORDER,
    number::CONFIRMATION,
    number::SALE,
    number::DESPATCH_ADVICE,
    number::DELIVERY,
    number::DISCREPANCY,
    number::SHIP,
    number::RECEIVE,
];

/// Maximum number of contracts that one event runs.
pub const MAX_CONTRACTS_PER_KIND: usize = 4;

/// A subset of [`TRIGGERS`]. Encoded as a u16 with one bit for each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TriggerSet(u16);

impl TriggerSet {
    /// Creates a set. Returns `None` if one of the kinds cannot run a contract.
    pub fn new(kinds: impl IntoIterator<Item = EventKind>) -> Option<Self> {
        kinds.into_iter().try_fold(Self(0), |set, kind| Some(Self(set.0 | bit(kind)?)))
    }

    /// Returns true if the set contains `kind`.
    pub fn contains(self, kind: EventKind) -> bool {
        bit(kind).is_some_and(|bit| self.0 & bit != 0)
    }

    /// Lists the kinds.
    pub fn kinds(self) -> impl Iterator<Item = EventKind> {
        TRIGGERS.into_iter().filter(move |kind| self.contains(*kind))
    }
}

impl BodyField for TriggerSet {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let bits = reader.u16()?;
        if bits >> TRIGGERS.len() == 0 { Ok(Self(bits)) } else { Err(DecodeError::Value) }
    }
}

/// Returns the trigger whose contracts an event of `kind` runs. A shipment out of the network counts as a shipment.
pub fn trigger_of(kind: EventKind) -> Option<EventKind> {
    if kind == number::SHIP_OUTSIDE { Some(number::SHIP) } else { TRIGGERS.contains(&kind).then_some(kind) }
}

/// Returns the consignee of a shipment, or the other party of a trade step.
pub const fn counterparty(act: &Act) -> Option<MemberId> {
    match act {
        Act::Ship(fields) => Some(fields.consignee),
        Act::ShipOutside(_) => Some(OUTSIDE),
        Act::Order(step)
        | Act::Confirmation(step)
        | Act::Sale(step)
        | Act::DespatchAdvice(step)
        | Act::Delivery(step)
        | Act::Discrepancy(step) => Some(step.counterparty),
        _ => None,
    }
}

fn bit(kind: EventKind) -> Option<u16> {
    TRIGGERS.iter().position(|trigger| *trigger == kind).map(|position| 1 << position)
}
