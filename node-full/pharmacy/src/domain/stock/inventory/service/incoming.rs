//! The lots of which packs may be on their way to a member.

use medproof_basics::{
    db::{Table, Transaction},
    error::Result,
};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus},
    items,
    items::CanonicalItem,
    node::Node,
};
use medproof_platform::{
    history,
    projection::{Cursor, Projected, Projection, events_of},
};
use medproof_rules::body::{Act, number};

/// The projection of the shipments and returns to one member.
pub(super) struct IncomingLots(pub(super) MemberId);

impl Projection for IncomingLots {
    fn cursor(&self) -> Cursor {
        Cursor::new("incoming-lot-cursor", LOTS.name()).of_member(self.0)
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &[number::SHIP, number::RETURN], first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let act = history::act_at(index, LeafIndex(position))?;
        let consignee = match &act {
            Act::Ship(fields) => fields.consignee,
            Act::Return(fields) => fields.consignee,
            _ => return Ok(()),
        };
        if consignee != self.0 {
            return Ok(());
        }
        for item in items::affected_by(&act) {
            // A unit cannot be opened in transit, so its present contents matter only if they are the shipped ones.
            let lots = match item {
                CanonicalItem::Pack(pack) => Vec::from_iter(index.lot_of(&pack)?.map(|leaf| (pack.product, leaf.lot))),
                CanonicalItem::Unit(unit) => {
                    index.contents(unit)?.into_iter().map(|(product, lot, _)| (product, lot)).collect()
                }
            };
            lots.into_iter().try_for_each(|(product, lot)| LOTS.insert(tx, &(self.0, product, lot), &position))?;
        }
        Ok(())
    }
}

/// Lists the lots of which packs are in transit to `member`, and forgets those that have arrived. `rows` must include the
/// member's [`IncomingLots`].
pub(super) fn in_transit(node: &Node, rows: &Projected, member: MemberId) -> Result<Vec<(ProductCode, Lot)>> {
    let mut lots = Vec::new();
    let mut arrived = Vec::new();
    for key in LOTS.under(rows, &member).keys() {
        let (_, product, lot) = key?;
        let stock = rows.index().stock(Some(&product), Some(&lot))?;
        if stock.iter().any(|row| row.member == member && row.standing == StockStatus::InTransit && row.packs > 0) {
            lots.push((product, lot));
        } else {
            arrived.push((member, product, lot));
        }
    }
    rows.remove_outdated(node, LOTS, &arrived, |position| *position)?;
    Ok(lots)
}

/// The log index of the newest shipment of each lot, by consignee.
const LOTS: Table<(MemberId, ProductCode, Lot), u64> = Table::new("incoming-lot");
