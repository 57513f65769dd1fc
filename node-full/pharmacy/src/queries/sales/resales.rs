//! Finds the sale behind a return that a seller has sent back to its customer.

use crate::domain::trade::service::returns::OriginCheck;
use medproof_basics::error::Result;
use medproof_core::{
    identity::{MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::history;
use medproof_rules::body::Act;
use std::collections::HashMap;

/// A reader of one seller's sales. It decodes each event once, because one event can name 10,000 packs.
pub(super) struct Resales<'a> {
    index: &'a LedgerIndex<'a>,
    seller: MemberId,
    sendings: HashMap<u64, Sending>,
}

/// An event that sent packs away, with its consignee.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sending {
    Shipment(MemberId),
    Return(MemberId),
    Other,
}

impl<'a> Resales<'a> {
    pub(super) fn new(index: &'a LedgerIndex<'a>, seller: MemberId) -> Self {
        Self { index, seller, sendings: HashMap::new() }
    }

    /// Returns the log index of a pack's shipment to a customer, if the event `at` sends that customer's return back to it.
    pub(super) fn original_sale(&mut self, pack: &PackId, mut at: u64) -> Result<Option<u64>> {
        let Sending::Return(customer) = self.sending(at)? else { return Ok(None) };
        while let Some((_, Sending::Return(_))) = self.last_sending(customer, pack, at)? {
            match self.last_sending(self.seller, pack, at)? {
                Some((earlier, sending)) if sending == Sending::Shipment(customer) => return Ok(Some(earlier)),
                Some((earlier, sending)) if sending == Sending::Return(customer) => at = earlier,
                _ => break,
            }
        }
        Ok(None)
    }

    fn last_sending(&mut self, member: MemberId, pack: &PackId, end: u64) -> Result<Option<(u64, Sending)>> {
        let found = OriginCheck::new(self.index, member, LeafIndex(end)).last_sending(pack)?;
        found.map(|at| Ok((at, self.sending(at)?))).transpose()
    }

    fn sending(&mut self, at: u64) -> Result<Sending> {
        if let Some(known) = self.sendings.get(&at) {
            return Ok(*known);
        }
        let sending = match history::act_at(self.index, LeafIndex(at))? {
            Act::Ship(fields) => Sending::Shipment(fields.consignee),
            Act::Return(fields) => Sending::Return(fields.consignee),
            _ => Sending::Other,
        };
        self.sendings.insert(at, sending);
        Ok(sending)
    }
}
