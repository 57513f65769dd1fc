//! Values the recorded packs of a batch whose size was corrected like counted stock: whole packs stay packs, and loose
//! units stay units.
//!
//! The ledger keeps the units with which each pack moved. So a pack of an earlier size counts with the difference.

use super::{
    books::Books,
    handovers::{self, Handover},
};
use crate::domain::{
    medicines::{
        service::{links, own},
        types::quantity::PackContents,
    },
    pack_history::is_in_units,
    stock::{
        counted::service::{batch::signed, totals},
        inventory::{
            service::book::{CardRow, StockKey, contents::PastContents},
            types::balance::StockFlows,
        },
    },
};
use medproof_basics::error::Result;
use medproof_core::{identity::PackId, log::LeafIndex};
use medproof_ledger::items;
use medproof_platform::history;
use medproof_rules::body::Act;

/// The contents in which a line is valued.
#[derive(Clone, Copy)]
pub(super) struct LineSize {
    pub(super) contents: PackContents,
    /// Whether some of its packs have had another size on the ledger.
    pub(super) is_resized: bool,
}

impl LineSize {
    pub(super) fn of(books: &Books, key: &StockKey) -> Result<Self> {
        let Books { book, member, .. } = books;
        let (index, contents) = (book.index(), book.contents(key)?);
        if !key.is_serialised || contents.size() == 1 || own::batch_recorder(&index, &key.product, &key.lot)?.is_none()
        {
            return Ok(Self { contents, is_resized: false });
        }
        // Counted stock follows its medicine without a conversion, and its boxes must stay in one row with it.
        let stated = own::contents(&index, *member, &key.product)?;
        if stated.size() > 1 && stated.size() != contents.size() {
            for code in links::products(&index, *member, &key.product)? {
                let batch = (*member, code, key.lot.clone());
                if own::batch_contents(book.rows(), &index, &batch)?.size() == stated.size()
                    && totals::of_batch(book.rows(), batch).next().is_some()
                {
                    return Ok(Self { contents: stated, is_resized: true });
                }
            }
        }
        Ok(Self { contents, is_resized: book.is_resized(&key.product, &key.lot)? })
    }

    /// Returns a row's movements in base units, without moves between locations.
    pub(super) fn flows(self, books: &Books, row: &CardRow) -> Result<StockFlows> {
        let mut flows = StockFlows { moved_in: 0, moved_out: 0, ..row.movements.units(&row.key, self.contents) };
        if self.is_resized {
            flows.add(self.differences(books, row)?);
        }
        Ok(flows)
    }

    /// Returns the units that the ledger lacks in a row's movements.
    pub(super) fn differences(self, books: &Books, row: &CardRow) -> Result<StockFlows> {
        let (index, at) = (books.book.index(), LeafIndex(row.position));
        let packs = StockFlows { moved_in: 0, moved_out: 0, ..row.movements.packs };
        let size = signed(self.contents.size());
        let scale = |sum: i64, count: i64| StockFlows {
            received: packs.received * sum / count,
            dispensed: packs.dispensed * sum / count,
            written_off: packs.written_off * sum / count,
            returned: packs.returned * sum / count,
            adjusted: packs.adjusted * sum / count,
            ..StockFlows::default()
        };
        let act = history::act_at(&index, at)?;
        if let Act::PackRecord(fields) = &act {
            return Ok(scale(size - i64::from(fields.quantity.get()), 1));
        }
        if packs == StockFlows::default() && !matches!(act, Act::PackSizeCorrect(_)) {
            return Ok(packs);
        }
        let mut named = history::packs_at(&index, items::affected_by(&act), at)?;
        named.retain(|pack| pack.product == row.key.product);
        // An event can name several batches, and a pack may have changed its batch since.
        let mut own = Vec::new();
        for pack in &named {
            own.extend(books.book.pack(pack)?.filter(|it| it.lot == row.key.lot).map(|_| pack.clone()));
        }
        let named = if own.is_empty() { named } else { own };
        let count = signed(named.len() as u64).max(1);
        let lacking = self.lacking(books, &named, at)?;
        let Act::PackSizeCorrect(fields) = &act else {
            let mut flows = scale(lacking, count);
            if flows.dispensed != 0 && !self.is_sold(books, row, lacking / count)? {
                flows.adjusted -= std::mem::take(&mut flows.dispensed);
            }
            return Ok(flows);
        };
        let still_lacking = count * (size - i64::from(fields.size.get()));
        Ok(StockFlows { adjusted: still_lacking - lacking, ..scale(still_lacking, count) })
    }

    /// Lists the handovers of a row that dispensed `units`. For an event, these are all of its batch, at any location.
    pub(super) fn handovers(self, books: &Books, row: &CardRow, units: i64) -> Result<Vec<Handover>> {
        let mut handovers = handovers::of_row(&books.book, books.member, row, units)?;
        // The dispensing that empties a pack of an earlier size has the difference.
        for it in handovers.iter_mut().filter(|_| self.is_resized) {
            let lacking = self.lacking(books, it.pack.as_slice(), LeafIndex(row.position))?;
            if self.is_sold(books, row, lacking)? {
                it.units += row.movements.packs.dispensed.signum() * lacking;
            }
        }
        Ok(handovers)
    }

    /// Returns true if the `lacking` units of a pack went with the dispensing that a row makes or undoes. If staff took single
    /// units, the others may still be in the pack, so they are a loss until a stocktake finds them.
    fn is_sold(self, books: &Books, row: &CardRow, lacking: i64) -> Result<bool> {
        if lacking <= 0 {
            return Ok(true);
        }
        let Books { book, member, .. } = books;
        let units = row.movements.units(&row.key, self.contents).dispensed / row.movements.packs.dispensed.abs().max(1);
        let dispensing = handovers::of_row(book, *member, row, units)?.pop();
        let is_counted_out = dispensing.map_or(Ok(false), |it| is_in_units(book.rows(), *member, &it.id))?;
        Ok(!is_counted_out && units.unsigned_abs() + lacking.unsigned_abs() >= self.contents.size())
    }

    /// Sums the units by which these packs were smaller just before `position`.
    fn lacking(self, books: &Books, packs: &[PackId], position: LeafIndex) -> Result<i64> {
        let (index, mut past) = (books.book.index(), PastContents::default());
        let of_pack = |pack| Ok(signed(self.contents.size()) - i64::from(past.replay(&index, pack, position)?.0));
        packs.iter().map(of_pack).sum()
    }
}
