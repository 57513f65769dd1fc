//! Counted batches whose stock may include another batch, because a receipt was booked under the wrong number.
//!
//! Until a count has sorted the two, the other batch's restrictions apply too, and each patient may get either.
//! A box that was scanned meanwhile shares the other batch's recall, until somebody reads its printed number.

use crate::domain::medicines::service::{links, own::BatchKey};
use medproof_basics::{
    db::{Codec, CodecError, Readable, Table, Transaction},
    error::Result,
};
use medproof_core::{
    encoding::Reader,
    identity::{Lot, MemberId, PackId, ProductCode, ProductCodeScheme},
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::body::TradeId;
use std::collections::BTreeSet;

/// A batch, the other batch among its stock, and how that one got there.
type MixKey = (MemberId, ProductCode, Lot, (Lot, MixSource));

/// The cause of a mix.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum MixSource {
    /// A patient brought the goods back.
    Returned,
    /// The receipt with this first journal entry was booked under the wrong number.
    Receipt(u64),
    /// The other party of this order has sent the goods under the other number.
    Order(TradeId),
}

/// A receipt is its entry's number. The other causes take numbers that no entry has.
impl Codec for MixSource {
    fn encode(&self, out: &mut Vec<u8>) {
        match self {
            Self::Returned => 0_u64.encode(out),
            Self::Receipt(number) => number.encode(out),
            Self::Order(id) => (u64::MAX, *id).encode(out),
        }
    }

    fn decode(reader: &mut Reader<'_>) -> std::result::Result<Self, CodecError> {
        Ok(match <u64 as Codec>::decode(reader)? {
            0 => Self::Returned,
            u64::MAX => Self::Order(Codec::decode(reader)?),
            number => Self::Receipt(number),
        })
    }
}

/// Lists the other batches that were among the stock of `lot` at `time_ms`.
pub(crate) fn others(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (product, lot): (&ProductCode, &Lot),
    time_ms: u64,
) -> Result<Vec<Lot>> {
    let mut found = Vec::new();
    for ((_, _, wrong, (right, _)), until_ms) in of_medicine(index, member, product)? {
        found.extend((wrong.is_same(lot) && time_ms <= until_ms && !found.contains(&right)).then_some(right));
    }
    Ok(found)
}

/// Lists the batches that have shared their stock with `lot` since `time_ms`, in either direction or through a third one.
pub(crate) fn partners(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (product, lot): (&ProductCode, &Lot),
    time_ms: u64,
) -> Result<Vec<Lot>> {
    let mut mixes = of_medicine(index, member, product)?;
    mixes.retain(|(_, until_ms)| time_ms <= *until_ms);
    let mut found = vec![lot.clone()];
    let mut next = 0;
    while let Some(lot) = found.get(next).cloned() {
        for ((_, _, wrong, (right, _)), _) in &mixes {
            let other = [(wrong, right), (right, wrong)].into_iter().find(|(one, _)| one.is_same(&lot));
            found.extend(other.map(|(_, other)| other.clone()).filter(|other| !found.contains(other)));
        }
        next += 1;
    }
    Ok(found.split_off(1))
}

/// Lists the unsorted batches that may include `lot`, each with the cause.
pub(crate) fn unsorted_with(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    lot: &Lot,
) -> Result<Vec<(ProductCode, Lot, MixSource)>> {
    let mut mixes = of_medicine(index, member, product)?;
    mixes.retain(|((.., (other, _)), until_ms)| other.is_same(lot) && *until_ms == UNSORTED);
    Ok(mixes.into_iter().map(|((_, product, wrong, (_, source)), _)| (product, wrong, source)).collect())
}

/// Lists the batches of a medicine that have ever been among another one's stock.
pub(super) fn hidden_lots(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode) -> Result<BTreeSet<Lot>> {
    Ok(of_medicine(index, member, product)?.into_iter().map(|((.., (lot, _)), _)| lot).collect())
}

pub(crate) fn of_product(rows: &impl Readable, member: MemberId, product: &ProductCode) -> Result<Vec<(MixKey, u64)>> {
    MIXES.under(rows, &(member, product.clone())).collect()
}

/// Notes that the batch's stock has been sorted.
pub(crate) fn end(tx: &Transaction<'_>, batch: &BatchKey, time_ms: u64) -> Result {
    for (key, until_ms) in MIXES.under(tx, batch).collect::<Result<Vec<_>>>()? {
        MIXES.insert(tx, &key, &until_ms.min(time_ms))?;
    }
    Ok(())
}

/// Notes that a box may be of the batch `lot`, unless its code names its batch.
pub(crate) fn add_box(tx: &Transaction<'_>, member: MemberId, pack: &PackId, lot: &Lot) -> Result {
    let key = ((member, pack.product.clone(), lot.clone()), pack.clone());
    BOXES.set(tx, &key, has_typed_batch(&pack.product).then_some(&()))
}

/// Notes that a box keeps the number `wrong` on the ledger, although it is of the batch `right`.
pub(crate) fn add_misnamed_box(
    tx: &Transaction<'_>,
    member: MemberId,
    pack: &PackId,
    [wrong, right]: [&Lot; 2],
) -> Result {
    // A mix that has ended names the batch without casting doubt on any counted stock.
    let mix = (member, pack.product.clone(), wrong.clone(), (right.clone(), MixSource::Returned));
    if !MIXES.contains(tx, &mix)? {
        MIXES.insert(tx, &mix, &0)?;
    }
    add_box(tx, member, pack, right)
}

/// Lists the other batches that a box may be of.
pub(crate) fn lots_of_box(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<Vec<Lot>> {
    let mut found = Vec::new();
    for lot in hidden_lots(index, member, &pack.product)? {
        let is_possible = BOXES.contains(index.view(), &((member, pack.product.clone(), lot.clone()), pack.clone()))?;
        if is_possible && !index.lot_of(pack)?.is_some_and(|own| own.lot.is_same(&lot)) {
            found.push(lot);
        }
    }
    Ok(found)
}

/// Notes that somebody has read the batch `printed` on a box.
pub(crate) fn settle_box(
    tx: &Transaction<'_>,
    index: &LedgerIndex<'_>,
    (member, pack): (MemberId, &PackId),
    printed: &Lot,
) -> Result {
    let mut others = hidden_lots(index, member, &pack.product)?.into_iter().filter(|lot| !lot.is_same(printed));
    others.try_for_each(|lot| BOXES.remove(tx, &((member, pack.product.clone(), lot), pack.clone())))
}

/// Lists the boxes that were scanned under another number, but may be of a batch.
pub(crate) fn boxes(rows: &impl Readable, batch: &BatchKey) -> Result<Vec<PackId>> {
    BOXES.under(rows, batch).keys().map(|key| Ok(key?.1)).collect()
}

/// Returns true for a trace code, which names no batch.
pub(crate) fn has_typed_batch(product: &ProductCode) -> bool {
    product.scheme() == ProductCodeScheme::China
}

fn of_medicine(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode) -> Result<Vec<(MixKey, u64)>> {
    let mut found = Vec::new();
    if MIXES.under(index.view(), &member).first()?.is_some() {
        for code in links::products(index, member, product)? {
            found.extend(of_product(index.view(), member, &code)?);
        }
    }
    Ok(found)
}

/// The end of a mix that has not been sorted.
pub(crate) const UNSORTED: u64 = u64::MAX;
/// The time at which each mix ended.
pub(crate) const MIXES: Table<MixKey, u64> = Table::new("stock-mix");
const BOXES: Table<(BatchKey, PackId), ()> = Table::new("stock-mix-box");
