//! Compares a stocktake's scans and counts with the books.

use super::{
    StocktakeId, counted_stock, journal_site,
    storage::{BATCHES, Count, LINES, Line, NOTED, Record, SCANS, Scan},
};
use crate::{
    domain::{
        medicines::{
            service::{links, own},
            types::quantity::PackContents,
        },
        pack_history::HistoryReader,
        stock::{
            counted as bulk,
            counted::{
                service::{
                    batch::{Batch, signed},
                    corrections::{Correction, Moment, RECOUNTS, Unexplained, note_count},
                    pack_counts,
                    restatement::RESTATEMENTS,
                    surplus::restored_units,
                },
                types::{EntryKind, JournalEntry},
            },
            inventory::{
                service::{
                    balance::product_name,
                    book::{BookedPack, Location, StockBook},
                    held_packs::EffectiveState,
                    opened,
                },
                types::stock::OpenedPack,
            },
            late::LATE_MOVEMENTS,
        },
    },
    workflows::stocktakes::types::{Difference, DifferenceKind, Outcome, Stocktake, StocktakeReport, StocktakeStatus},
};
use medproof_basics::{
    db::{Readable, Transaction},
    messages::Language,
};
use medproof_core::identity::{Lot, MemberId, PackId, ProductCode, Serial};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus},
    items::CanonicalItem,
    node::Node,
};
use medproof_platform::{
    api::{names, names::product_text, page::Page, problem::Problem},
    submit::Submitter,
};
use medproof_rules::body::number;
use std::collections::{BTreeMap, BTreeSet};

/// Returns a stocktake with one page of its differences.
pub fn report(
    submitter: Submitter<'_>,
    id: StocktakeId,
    page: Page,
    language: Language,
) -> Result<StocktakeReport, Problem> {
    let book = StockBook::open(submitter.node, id.member)?;
    let record = id.load(book.rows())?;
    let lines: Vec<Line> = if record.stocktake.status == StocktakeStatus::Open {
        find(submitter, book.rows(), &book, id, &record)?
            .into_iter()
            .map(|difference| Line { difference, problem: None })
            .collect()
    } else {
        LINES.under(book.rows(), &id).values().collect::<Result<_, _>>()?
    };
    let missing = lines.iter().filter(|line| line.difference.kind == DifferenceKind::Missing).count();
    let refused = lines.iter().filter(|line| line.difference.outcome == Some(Outcome::Refused)).count();
    let (total, mut differences) = (lines.len(), Vec::new());
    for Line { difference, problem } in page.of(lines) {
        let name = product_name(&book.index(), id.member, &names::product(&difference.product)?, language)?;
        differences.push(Difference { name, problem: problem.map(|problem| problem.to_item(language)), ..difference });
    }
    let opened = if record.stocktake.status == StocktakeStatus::Open {
        uncounted_opened(submitter.node, &book, id, &record)?
    } else {
        Vec::new()
    };
    Ok(StocktakeReport { stocktake: record.stocktake, total, missing, refused, differences, opened })
}

/// Lists the opened packs at the location whose contents have not been counted.
fn uncounted_opened(
    node: &Node,
    book: &StockBook,
    id: StocktakeId,
    record: &Record,
) -> Result<Vec<OpenedPack>, Problem> {
    let mut uncounted = Vec::new();
    for listed in opened::list(node, id.member)?.opened {
        let serial = Serial::new(&listed.serial).map_err(|_| SCANS.damaged())?;
        let pack = PackId { product: names::product(&listed.product)?, serial };
        let is_here = book.pack(&pack)?.is_some_and(|booked| booked.location == Location::of(record.stocktake.ward));
        if is_here
            && record.stocktake.covers(&pack.product)
            && SCANS
                .get(book.rows(), &(id, pack.clone()))?
                .map_or(Ok(None), |it| contents(book, id, &pack, &it))?
                .is_none()
        {
            uncounted.push(listed);
        }
    }
    Ok(uncounted)
}

/// Returns the count of a pack's contents, unless a correction or a late entry may have booked its difference since.
pub(super) fn contents(
    book: &StockBook,
    id: StocktakeId,
    pack: &PackId,
    scan: &Scan,
) -> Result<Option<(u16, u16)>, Problem> {
    let Some(count) = scan.contents else { return Ok(None) };
    let index = book.index();
    for (at, step) in index.custody(&index.paths().pack(pack))?.iter().filter(|(at, _)| at.0 >= scan.position) {
        if matches!(step.entry().kind, number::UNDO | number::DISPENSE_RETURN | number::PACK_SIZE_CORRECT)
            || LATE_MOVEMENTS.contains(book.rows(), &(id.member, true, at.0))?
        {
            return Ok(None);
        }
    }
    Ok(Some(count))
}

/// Returns the present differences of an open stocktake, sorted by kind.
pub(super) fn find(
    submitter: Submitter<'_>,
    rows: &impl Readable,
    book: &StockBook,
    id: StocktakeId,
    record: &Record,
) -> Result<Vec<Difference>, Problem> {
    let location = Location::of(record.stocktake.ward);
    let mut differences = of_batches(submitter.node, rows, (&book.index(), id), record.stocktake.ward)?;
    let scans = SCANS.under(rows, &id).map(|row| row.map(|((_, pack), scan)| (pack, scan)));
    let scans = scans.collect::<Result<BTreeMap<_, _>, _>>()?;
    for pack in book
        .packs_at(location)?
        .into_iter()
        .filter(|pack| !scans.contains_key(pack) && record.stocktake.covers(&pack.product))
    {
        // A pack that arrived or was handled during the count may have reached a shelf that was already counted.
        let Some(booked) = book.pack(&pack)?.filter(|booked| booked.changed < record.started_at) else { continue };
        // A queued event, such as a dispensing, is not in the book yet.
        if submitter.outbox.waiting(&CanonicalItem::Pack(pack.clone()))?.is_none() {
            let missing = of_pack(DifferenceKind::Missing, &pack, Some(&booked.lot));
            differences.push(Difference { booked: 1, found: 0, ..missing });
        }
    }
    for (pack, scan) in scans {
        match contents(book, id, &pack, &scan)? {
            Some((booked, found)) if booked != found => {
                differences.push(of_contents(&book.index(), id.member, &pack, (booked, found))?);
            }
            // A correction has made its count void. Unless it explains the difference, that must not be lost with it.
            None => {
                let found = scan.contents.filter(|(booked, found)| booked != found).map(|(_, found)| found);
                let booked = book.pack(&pack)?.filter(|it| {
                    it.is_on_hand() && it.location == location && found.is_some_and(|found| found != it.units)
                });
                differences.extend(
                    booked
                        .map(|it| Difference { found: 0, ..of_pack(DifferenceKind::NotCounted, &pack, Some(&it.lot)) }),
                );
            }
            Some(_) => {}
        }
        let difference = match book.pack(&pack)? {
            Some(booked) if booked.changed >= scan.position || matches!(scan.contents, Some((0, _))) => continue,
            Some(booked) if booked.is_on_hand() && booked.location == location => continue,
            Some(BookedPack { lot, location, left_by: None, .. }) => {
                Difference { booked_ward: location.ward(), ..of_pack(DifferenceKind::Misplaced, &pack, Some(&lot)) }
            }
            _ => not_in_stock(&book.index(), id.member, &pack)?,
        };
        differences.push(Difference { sscc: scan.sscc, ..difference });
    }
    differences.sort_by_key(|difference| difference.kind);
    Ok(differences)
}

/// Stores the approved counts for the corrections that may follow.
pub(super) fn note_counts(
    node: &Node,
    tx: &Transaction<'_>,
    (book, id): (&StockBook, StocktakeId),
    stocktake: &Stocktake,
) -> Result<(), Problem> {
    let index = &book.index();
    NOTED.insert(tx, &id, &())?;
    for ((_, pack), scan) in SCANS.under(tx, &id).collect::<Result<Vec<_>, _>>()? {
        if contents(book, id, &pack, &scan)?.is_some() {
            pack_counts::note_count(tx, index, &(id.member, pack), node.clock().now().0)?;
        }
    }
    let ward = stocktake.ward;
    // A line without stock is not on the sheet, and staff have found none of it.
    for key in RECOUNTS.all(tx).keys().collect::<Result<Vec<_>, _>>()? {
        let ((member, product, lot), site) = key.clone();
        let is_covered = member == id.member && Some(site) == journal_site(node, ward) && stocktake.covers(&product);
        if is_covered && Batch::find(index, &product, &lot)?.stock(tx, index, member, site)?.units == 0 {
            RECOUNTS.remove(tx, &key)?;
        }
    }
    for ((product, lot), (count, contents, open)) in counts(node, tx, (index, id), ward)? {
        let Some((found, site)) = count.found.zip(journal_site(node, ward)) else { continue };
        let open = Unexplained { difference: signed(found) - signed(count.booked), ..open };
        note_count(
            tx,
            ((id.member, product, lot), site),
            (count.journal_position, count.time_ms),
            (open, contents.size()),
        )?;
    }
    Ok(())
}

/// The counts, each with the cancellations that it does not explain.
pub(super) type Counts = BTreeMap<(ProductCode, Lot), (Count, PackContents, Unexplained)>;

/// Reads the counts in base units. The booked quantity includes what has corrected the books since: the correction of
/// an earlier entry, or an adjustment such as one for dispensing more than they had.
pub(super) fn counts(
    node: &Node,
    rows: &impl Readable,
    (index, id): (&LedgerIndex<'_>, StocktakeId),
    ward: Option<u64>,
) -> Result<Counts, Problem> {
    let mut counts = Counts::new();
    for row in BATCHES.under(rows, &id) {
        let ((_, product, lot), count) = row?;
        let contents = own::batch_contents(rows, index, &(id.member, product.clone(), lot.clone()))?;
        counts.insert((product, lot), (count.in_units(contents), contents, Unexplained::default()));
    }
    let first = counts.values().filter_map(|(count, ..)| count.found.map(|_| count.journal_position)).min();
    let site = journal_site(node, ward).map(|site| site.0);
    for entry in first.into_iter().flat_map(|after| bulk::service::entries(node, id.member, after)) {
        let entry = entry?;
        if Some(entry.site) == site && entry.kind == EntryKind::Receipt {
            let codes = links::products(index, id.member, &names::product(&entry.product)?)?;
            reopen_surpluses(&mut counts, (&entry, &codes), Moment::of_entry(&node.view(), id.member, entry.number)?)?;
        }
        if Some(entry.site) == site {
            reopen_linked(&mut counts, &LedgerIndex::new(&node.view()), id.member, &entry)?;
        }
        if Some(entry.site) == site
            && let Some((count, contents, open)) =
                counts.get_mut(&(names::product(&entry.product)?, names::lot(&entry.lot)?))
            && entry.number > count.journal_position
        {
            let view = node.view();
            // Nobody knows whether the count used the wrong number or size too.
            if RESTATEMENTS.contains(&view, &(id.member, entry.number))? {
                count.found = None;
            }
            let is_seen = |original| {
                Moment::of_entry(&view, id.member, original)
                    .map(|it| it.precedes(count.journal_position, count.time_ms))
            };
            let change = match (Correction::of_entry(&view, id.member, entry.number)?, count.found) {
                (Some(correction), Some(found)) if is_seen(correction.original)? => {
                    open.difference = signed(found) - signed(count.booked);
                    open.explain(correction, count.journal_position)
                }
                _ if entry.kind != EntryKind::Adjustment => continue,
                _ => entry.units.map_or(entry.change * signed(contents.size()), |units| units.change),
            };
            count.booked = count.booked.saturating_add_signed(change);
        }
    }
    for ((product, lot), (count, ..)) in &mut counts {
        let Some((found, site)) = count.found.zip(journal_site(node, ward)) else { continue };
        for code in links::products(index, id.member, product)? {
            let line = ((id.member, code, lot.clone()), site);
            let restored = restored_units(&node.view(), &line, (count.journal_position, count.time_ms))?;
            count.booked += restored.min(found.saturating_sub(count.booked));
        }
    }
    Ok(counts)
}

/// Asks again for each count whose difference `entry` may have corrected under a linked code.
fn reopen_linked(
    counts: &mut Counts,
    index: &LedgerIndex<'_>,
    member: MemberId,
    entry: &JournalEntry,
) -> Result<(), Problem> {
    if Correction::of_entry(index.view(), member, entry.number)?.is_none_or(|it| it.change == 0) {
        return Ok(());
    }
    let product = names::product(&entry.product)?;
    for code in links::products(index, member, &product)?.into_iter().filter(|it| *it != product) {
        if let Some((count, ..)) = counts.get_mut(&(code, names::lot(&entry.lot)?)) {
            count.found = count.found.filter(|found| *found == count.booked || entry.number <= count.journal_position);
        }
    }
    Ok(())
}

/// Asks again for each count whose surplus may be the goods of a late receipt of another batch.
fn reopen_surpluses(
    counts: &mut Counts,
    (receipt, codes): (&JournalEntry, &[ProductCode]),
    arrival: Moment,
) -> Result<(), Problem> {
    let batch = (names::product(&receipt.product)?, names::lot(&receipt.lot)?);
    for (_, (count, ..)) in counts.iter_mut().filter(|(line, _)| codes.contains(&line.0) && **line != batch) {
        if receipt.number > count.journal_position && arrival.precedes(count.journal_position, count.time_ms) {
            count.found = count.found.filter(|found| *found <= count.booked);
        }
    }
    Ok(())
}

fn of_batches(
    node: &Node,
    rows: &impl Readable,
    (index, id): (&LedgerIndex<'_>, StocktakeId),
    ward: Option<u64>,
) -> Result<Vec<Difference>, Problem> {
    let stock = counted_stock(node, id.member, ward)?;
    let in_stock: BTreeSet<_> = stock.iter().map(|balance| (&balance.product, &balance.lot)).collect();
    let mut differences = Vec::new();
    for ((product, lot), (Count { booked, found, counted_by, .. }, contents, _)) in
        counts(node, rows, (index, id), ward)?
    {
        let kind = match found {
            Some(found) if found != booked => DifferenceKind::Quantity,
            None if in_stock.contains(&(&product, &lot)) => DifferenceKind::NotCounted,
            _ => continue,
        };
        differences.push(Difference {
            booked: booked.div_ceil(contents.size()),
            found: found.unwrap_or(0).div_ceil(contents.size()),
            booked_quantity: Some(contents.quantity(booked)),
            found_quantity: found.map(|found| contents.quantity(found)),
            counted_by,
            ..new(kind, &product, Some(&lot))
        });
    }
    Ok(differences)
}

/// Describes an opened pack whose contents differ from the books.
fn of_contents(
    index: &LedgerIndex<'_>,
    member: MemberId,
    pack: &PackId,
    (booked, found): (u16, u16),
) -> Result<Difference, Problem> {
    let contents = own::pack_contents_of(index, member, &pack.product, HistoryReader::new(index).read(pack)?.full)?;
    Ok(Difference {
        booked: booked.into(),
        found: found.into(),
        booked_quantity: Some(contents.quantity(booked)),
        found_quantity: Some(contents.quantity(found)),
        ..of_pack(DifferenceKind::Contents, pack, index.lot_of(pack)?.map(|leaf| leaf.lot).as_ref())
    })
}

/// Describes a scanned pack that the member does not have on hand.
fn not_in_stock(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<Difference, Problem> {
    let kind = match EffectiveState::of(index, pack)? {
        None => DifferenceKind::Unknown,
        Some(state) if state.holder != member => DifferenceKind::NotOurs,
        Some(state) if state.standing == StockStatus::InTransit => DifferenceKind::NotReceived,
        Some(_) => DifferenceKind::AlreadyOut,
    };
    let lot = index.item(&index.paths().pack(pack))?.and_then(|row| row.lot);
    Ok(of_pack(kind, pack, lot.as_ref()))
}

fn of_pack(kind: DifferenceKind, pack: &PackId, lot: Option<&Lot>) -> Difference {
    Difference { serial: Some(pack.serial.as_str().to_owned()), found: 1, ..new(kind, &pack.product, lot) }
}

fn new(kind: DifferenceKind, product: &ProductCode, lot: Option<&Lot>) -> Difference {
    Difference {
        kind,
        product: product_text(product),
        name: String::new(),
        lot: lot.map(|lot| lot.as_str().to_owned()),
        serial: None,
        sscc: None,
        booked_ward: None,
        booked: 0,
        found: 0,
        booked_quantity: None,
        found_quantity: None,
        counted_by: Vec::new(),
        outcome: None,
        problem: None,
    }
}
