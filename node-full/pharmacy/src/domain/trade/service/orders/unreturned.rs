//! Finds the goods that an order counts as returned, but that its seller has not got: those that are still on their way back,
//! and the units that opened packs lack.

use super::{deduction::Deduction, product_key, statement::Statement, tally::Tally};
use crate::domain::pack_history::HistoryReader;
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{names::product_text, problem::Problem};
use std::{collections::BTreeMap, num::NonZeroU32};

/// The goods of one product.
#[derive(Clone, Copy)]
pub(super) struct Unreturned {
    /// The packs of which nothing has arrived.
    pub(super) packs: u64,
    /// The packs that the seller has got back, whole or in part.
    pub(super) arrived: u64,
    /// The base units that the arrived packs lack.
    units: u64,
    /// The units of a full pack, or 1 if no pack is opened.
    pub(super) size: NonZeroU32,
}

/// The units that a product's opened packs lack, by the source of the figure.
struct Lacking {
    size: NonZeroU32,
    on_ledger: u64,
    /// The buyer's counted goods and scanned boxes, which the seller takes back by count.
    sent: u64,
    taken_back: u64,
}

impl Unreturned {
    /// Returns the lacking units as the same share of packs of another size.
    pub(super) fn units_in(self, size: NonZeroU32) -> u64 {
        convert(self.units, self.size, size)
    }

    /// Returns the lacking units that a deduction does not cover, and the size of their packs.
    pub(super) fn unbilled(self, deduction: Option<&Deduction>) -> (u64, NonZeroU32) {
        let (size, covered) = deduction.map_or((self.size, 0), |it| (it.pack_size, it.after));
        (self.units_in(size).saturating_sub(covered.into()), size)
    }
}

/// Compares an order's returns with the seller's receipts, by the text of each [`product_key`].
pub(super) fn of_order(
    index: &LedgerIndex<'_>,
    tally: &Tally,
    buyer: MemberId,
) -> Result<BTreeMap<String, Unreturned>, Problem> {
    let mut opened = opened_packs(index, tally, buyer)?;
    let mut packs_underway = BTreeMap::<_, u64>::new();
    for pack in &tally.returning {
        *packs_underway.entry(product_key(index, buyer, &pack.product)?).or_default() += 1;
    }
    let mut found = BTreeMap::new();
    for (key, progress) in tally.progress(index, buyer, &|_| false)? {
        let Lacking { size, on_ledger, sent, taken_back } =
            opened.remove(&key).unwrap_or(Lacking::new(NonZeroU32::MIN));
        let full = u64::from(size.get());
        let counted = taken_back.saturating_add_signed(progress.counted_not_back.saturating_mul(size.get().into()));
        let underway = counted.saturating_sub(sent) + packs_underway.get(&key).unwrap_or(&0) * full;
        // Without the buyer's receipts, the seller's own figures say what has come back.
        let off_ledger = if tally.bookings.is_empty() { taken_back } else { sent };
        let units = (on_ledger + off_ledger).saturating_sub(progress.rejoined * full) + underway;
        let packs = (units / full).min(underway.div_ceil(full));
        let arrived = (progress.returned + progress.only_taken_back).saturating_sub(packs);
        found.insert(product_text(&key), Unreturned { packs, arrived, units: units - packs * full, size });
    }
    Ok(found)
}

fn opened_packs(
    index: &LedgerIndex<'_>,
    tally: &Tally,
    buyer: MemberId,
) -> Result<BTreeMap<ProductCode, Lacking>, Problem> {
    let mut sums = BTreeMap::new();
    let mut add = |(statement, code): (&Statement, &str), [units, size]: [u32; 2], column: Column| {
        let Some(size) = NonZeroU32::new(size) else { return Ok(()) };
        let sum = sums.entry(product_key(index, buyer, &statement.as_ordered(code)?)?).or_insert(Lacking::new(size));
        *column(sum) += convert(units.into(), size, sum.size);
        Ok::<_, Problem>(())
    };
    for (statement, column) in [(&tally.buyer, SENT), (&tally.seller, TAKEN_BACK)] {
        for (batch, (loose, size)) in statement.batches.iter().filter_map(|it| Some((it, it.opened?))) {
            add((statement, &batch.product), [size.saturating_sub(loose), size], column)?;
        }
    }
    let mut reader = HistoryReader::new(index);
    for (pack, position) in &tally.return_events {
        for (_, taken, full) in reader.read(pack)?.opened_returns.into_iter().filter(|it| it.0 == *position) {
            let is_scanned_box = tally.removed.iter().any(|it| it.0 == *pack);
            let column = if is_scanned_box { SENT } else { ON_LEDGER };
            add((&tally.buyer, &product_text(&pack.product)), [taken.into(), full.into()], column)?;
        }
    }
    Ok(sums)
}

impl Lacking {
    const fn new(size: NonZeroU32) -> Self {
        Self { size, on_ledger: 0, sent: 0, taken_back: 0 }
    }
}

fn convert(units: u64, from: NonZeroU32, to: NonZeroU32) -> u64 {
    units.saturating_mul(to.get().into()).div_ceil(from.get().into())
}

type Column = fn(&mut Lacking) -> &mut u64;

const ON_LEDGER: Column = |it| &mut it.on_ledger;
const SENT: Column = |it| &mut it.sent;
const TAKEN_BACK: Column = |it| &mut it.taken_back;
