//! An index of the events on products and lots, whose leaves have no custody chain.

use medproof_basics::{
    db::{Codec, CodecError, Table, Transaction},
    error::Result,
};
use medproof_core::{
    encoding::Reader,
    identity::{Lot, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::{
    history::{act_at, goods_kinds, product_and_lot},
    projection::{Cursor, Projected, Projection, events_of},
};

/// The projection of the events on products and lots.
pub struct GoodsEvents;

impl Projection for GoodsEvents {
    fn cursor(&self) -> Cursor {
        Cursor::new("goods-event-cursor", EVENTS.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &goods_kinds(), first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let act = act_at(index, LeafIndex(position))?;
        let Some((product, lot)) = product_and_lot(&act) else { return Ok(()) };
        EVENTS.insert(tx, &(product.clone(), SubjectLot(lot.cloned()), LeafIndex(position)), &())
    }
}

/// Lists the events of a lot, or of the product itself, oldest first. `rows` must include [`GoodsEvents`].
pub(crate) fn of_subject(rows: &Projected, product: &ProductCode, lot: Option<&Lot>) -> Result<Vec<LeafIndex>> {
    EVENTS.under(rows, &(product.clone(), SubjectLot(lot.cloned()))).keys().map(|key| Ok(key?.2)).collect()
}

/// Lists the events of a product and of all its lots, oldest first.
pub(super) fn with_lots(rows: &Projected, product: &ProductCode) -> Result<Vec<LeafIndex>> {
    let mut events = EVENTS.under(rows, product).keys().map(|key| Ok(key?.2)).collect::<Result<Vec<_>>>()?;
    events.sort_unstable();
    Ok(events)
}

/// A lot, or `None` for the product itself.
#[derive(Clone)]
struct SubjectLot(Option<Lot>);

/// `None` is a zero byte. A lot's encoding starts with its length, which is never zero.
impl Codec for SubjectLot {
    fn encode(&self, out: &mut Vec<u8>) {
        out.extend(self.0.as_ref().map_or_else(|| vec![0], Codec::encoded));
    }

    fn decode(reader: &mut Reader<'_>) -> std::result::Result<Self, CodecError> {
        if reader.rest().first() == Some(&0) {
            reader.u8()?;
            return Ok(Self(None));
        }
        Ok(Self(Some(Codec::decode(reader)?)))
    }
}

const EVENTS: Table<(ProductCode, SubjectLot, LeafIndex), ()> = Table::new("goods-event");
