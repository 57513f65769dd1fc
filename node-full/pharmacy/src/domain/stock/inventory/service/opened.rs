//! The packs from which some doses have been dispensed.

use crate::domain::{
    pack_history,
    stock::inventory::types::stock::{OpenedPack, OpenedPacks},
};
use medproof_basics::{
    clock::format_day,
    db::{Table, Transaction},
    error::Result,
};
use medproof_core::{
    event::EventKind,
    identity::{MemberId, PackId},
    leaf::{Leaf, State},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, items, items::CanonicalItem, node::Node};
use medproof_platform::{
    api::names::product_text,
    history,
    projection::{Cursor, Projected, Projection, events_of},
};
use medproof_rules::body::number;

/// The projection of the events that open a pack, or that empty it or pass it on.
pub struct OpenedPackList;

impl Projection for OpenedPackList {
    fn cursor(&self) -> Cursor {
        Cursor::new("opened-cursor", OPENED.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &[&OPENING_KINDS[..], &OTHER_KINDS].concat(), first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let act = history::act_at(index, LeafIndex(position))?;
        let is_opening = OPENING_KINDS.contains(&act.kind());
        for item in items::affected_by(&act) {
            let CanonicalItem::Pack(pack) = item else { continue };
            let stored = OPENED.get(tx, &pack)?.map(|(_, opened_at)| opened_at);
            let Some(opened_at) = is_opening.then_some(position).or(stored) else { continue };
            let row = holder_if_opened(index, &pack)?.map(|holder| (holder, opened_at));
            OPENED.set(tx, &pack, row.as_ref())?;
        }
        Ok(())
    }
}

/// Lists a member's partly dispensed packs, the most recently used first.
pub fn list(node: &Node, member: MemberId) -> Result<OpenedPacks> {
    let rows = Projected::read(node, &[&OpenedPackList])?;
    let mut opened = Vec::new();
    for key in BY_HOLDER.under(&rows, &member).descending().keys() {
        opened.extend(opened_pack(&rows.index(), member, &key?.2)?);
    }
    Ok(OpenedPacks { opened })
}

/// Returns the holder of a pack that is opened, even if it is on hold.
fn holder_if_opened(index: &LedgerIndex<'_>, pack: &PackId) -> Result<Option<MemberId>> {
    let path = index.paths().pack(pack);
    match index.leaf(&path)? {
        Some(Leaf::Pack(leaf)) if history::state_without_holds(&leaf) == Some(State::PartlyDispensed) => {
            Ok(Some(index.pack_whereabouts(&path, &leaf)?.member))
        }
        _ => Ok(None),
    }
}

fn opened_pack(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<Option<OpenedPack>> {
    let path = index.paths().pack(pack);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(None) };
    if leaf.state.known() != Some(State::PartlyDispensed) || index.pack_whereabouts(&path, &leaf)?.member != member {
        return Ok(None);
    }
    let lot = index.item(&path)?.and_then(|row| row.lot);
    Ok(Some(OpenedPack {
        product: product_text(&pack.product),
        serial: pack.serial.as_str().to_owned(),
        lot: lot.map(|lot| lot.as_str().to_owned()),
        left: leaf.quantity_left,
        quantity: pack_history::quantity_left(index, member, pack)?,
        since: format_day(leaf.since),
    }))
}

const OPENING_KINDS: [EventKind; 4] =
    [number::WRITE_OFF_PARTLY, number::DISPENSE_PARTLY, number::DISPENSE_RETURN, number::UNDO];

const OTHER_KINDS: [EventKind; 9] = [
    number::PACK_SIZE_CORRECT,
    number::LOST,
    number::DISPENSE,
    number::SAMPLE,
    number::DESTROY,
    number::STOLEN,
    number::RETURN,
    number::RETURN_OUTSIDE,
    number::TAKE_BACK,
];

/// The holder of each opened pack, and the log index of its last use.
const OPENED: Table<PackId, (MemberId, u64)> = Table::new("opened-pack")
    .with_indexes(|pack, (holder, position), entries| entries.add(BY_HOLDER, &(*holder, *position, pack.clone()), &()));
const BY_HOLDER: Table<(MemberId, u64, PackId), ()> = Table::new("opened-by-holder");
