//! Finds the stock that was at a location during a log, wherever it is now.

use super::{
    counted_history::{BatchHistory, ReturnedStays, surpluses},
    monitored::Monitored,
    periods::Periods,
};
use crate::domain::{
    medicines::service::links,
    pack_history::{HistoryReader, has_loose_returns},
    stock::{
        counted::service::{batch::Batch, mixes::mixed_batches, writer::counted_batches},
        inventory::service::book::{Location, StockBook},
    },
};
use medproof_basics::keyring::to_hex;
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, MemberId, PackId},
};
use medproof_ledger::{items::CanonicalItem, node::Node};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;
use std::collections::{BTreeMap, BTreeSet};

/// Lists the stock that has been at `site` since the log began, and the other counted stock of the same batches. That
/// includes the units that patients have brought back from its packs.
pub(super) fn stock(
    node: &Node,
    book: &StockBook,
    (member, site): (MemberId, SiteId),
    extent: &Periods,
) -> Result<(Vec<Monitored>, ReturnedStays), Problem> {
    let mut returned = ReturnedStays::new();
    let stock = trace(node, book, (member, site), (extent, &returned), &BTreeSet::new())?;
    let mut lots = BTreeSet::new();
    for monitored in &stock {
        let Some(CanonicalItem::Pack(pack)) = monitored.item() else { continue };
        if has_loose_returns(book.rows(), pack)? {
            lots.extend(monitored.goods.iter().map(|goods| goods.lot.clone()));
            for it in HistoryReader::new(&book.index()).read(pack)?.dispensings {
                returned.insert(to_hex(&it.id.0), monitored.stays.within(0..it.head.time.0).collect());
            }
        }
    }
    let stock = if lots.is_empty() { stock } else { trace(node, book, (member, site), (extent, &returned), &lots)? };
    Ok((stock, returned))
}

/// Follows the packs and the counted batches of `site`, and the counted batches with one of the numbers `lots`.
fn trace(
    node: &Node,
    book: &StockBook,
    (member, site): (MemberId, SiteId),
    log @ (extent, _): (&Periods, &ReturnedStays),
    lots: &BTreeSet<Lot>,
) -> Result<Vec<Monitored>, Problem> {
    let index = book.index();
    let location = Location::of_site(node, site);
    let since = UnixMillis(extent.start_ms().unwrap_or(0));
    let mut packs = BTreeMap::<_, Vec<_>>::new();
    for (pack, stay) in book.stays_at(location, since)? {
        packs.entry(pack).or_default().push(stay);
    }
    let moved = book.days_since(node.local_day(since))?.into_iter().map(|(_, key, _)| key);
    let keys = book.totals()?.into_iter().map(|(key, _)| key).chain(moved);
    let mut stock = Vec::new();
    let counted = keys.filter(|key| !key.is_serialised && (key.location == location || lots.contains(&key.lot)));
    let mut batches = BTreeMap::new();
    for (product, lot) in counted.map(|key| (key.product, key.lot)).collect::<BTreeSet<_>>() {
        let batch = Batch::find(&index, &product, &lot)?;
        let group = mixed_batches(&index, (member, &batch), since.0)?.into_iter().chain([batch]);
        batches.extend(group.map(|batch| (batch.key(member), batch)));
    }
    let mut seen: BTreeSet<_> = batches.keys().cloned().collect();
    while let Some((_, batch)) = batches.pop_first() {
        let history = BatchHistory::read(book.rows(), &index, (member, &batch), site, log)?;
        // A count may have found the lost units under a batch that the site never had.
        if !history.losses.is_empty() {
            for other in counted_batches(book.rows(), &index, member, &batch.product)? {
                if seen.insert(other.key(member)) && !surpluses(book.rows(), (member, &other), extent)?.is_empty() {
                    batches.insert(other.key(member), other);
                }
            }
        }
        stock.extend(history.on_hand(node, book.rows(), &index)?);
        let products = links::products(&index, member, &batch.product)?;
        for departure in history.departures {
            let mut recorded = None;
            for (product, serial) in
                products.iter().filter_map(|product| Some((product.clone(), departure.serial.clone()?)))
            {
                let pack = PackId { product, serial };
                let is_same_box = book.pack(&pack)?.is_some();
                recorded = recorded.or_else(|| is_same_box.then_some(pack));
            }
            match recorded {
                // A box that got its serial at the counter keeps its past as counted stock.
                Some(pack) => packs.entry(pack).or_default().extend(departure.stock.stays.iter()),
                None => stock.push(departure.stock),
            }
        }
    }
    for (pack, stays) in packs {
        let stays = extent.intersection(&stays.into_iter().collect());
        if let Some(booked) = book.pack(&pack)?.filter(|_| !stays.is_empty()) {
            let monitored = Monitored::booked(book, pack, booked, stays)?;
            stock.extend(monitored.portions(book, member)?);
            stock.push(monitored);
        }
    }
    Ok(stock)
}
