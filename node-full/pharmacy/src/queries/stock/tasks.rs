//! Finds what a pharmacist must decide. Tasks are derived from the stock, so they also cover data of earlier releases.

use super::types::{StockTask, StockTasks, TaskKind};
use crate::{
    domain::{
        medicines::{
            service::{links, own},
            types::BilingualNames,
        },
        prescriptions::equivalence,
        restrictions::{
            letters::{
                foreign,
                unidentified::{self, Question},
            },
            lookalikes,
            matching::Matcher,
            restricted::RestrictedLots,
            usability::{Restriction, Usability},
        },
        settings,
        stock::{
            counted::service::{corrections::RECOUNTS, pack_counts::UNCERTAIN_PACKS},
            has_had,
            inventory::service::{book::StockBook, wards},
        },
        trade::{
            service::orders::{self, receipts::Purchase, shipments},
            types::orders::ShippedBatch,
        },
    },
    workflows::{
        corrections::{recorded_size, scanned},
        dispensing::service::batch_correction,
        goods_in::service::receipts,
        lists::import::origin::Importer,
    },
};
use medproof_basics::{clock::day_of, identifiers::product_text};
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{names, problem::Problem},
    projection::Projected,
};
use std::collections::{BTreeMap, BTreeSet};

/// Lists the member's tasks, the most urgent kind first.
pub fn list(node: &Node, member: MemberId) -> Result<StockTasks, Problem> {
    let book = StockBook::open(node, member)?;
    let (index, importer) = (book.index(), Importer::new(node, member, None)?);
    let mut stock = BTreeMap::<ProductCode, BTreeSet<Lot>>::new();
    let mut unsized_packs = BTreeSet::new();
    for (key, _) in book.totals()? {
        unsized_packs.extend(book.contents(&key)?.per_pack.is_none().then(|| key.product.clone()));
        stock.entry(key.product).or_default().insert(key.lot);
    }
    // Patients may have got all of a batch that a recall could mean, so those questions outlast the stock.
    let recalls = Projected::read(node, &[&RestrictedLots])?;
    for (product, lot) in similar_to_restricted(node, &recalls, member)? {
        stock.entry(product).or_default().insert(lot);
    }
    let mut recalled_as = BTreeMap::new();
    for (product, other) in lookalikes::questions(&index, member)? {
        if has_had(&index, member, &product, None)? {
            stock.entry(product.clone()).or_default();
            recalled_as.insert(product, other);
        }
    }
    let mut pairs: BTreeSet<_> =
        recalled_as.iter().map(|(one, other)| BTreeSet::from([one.clone(), other.clone()])).collect();
    let mut tasks = Vec::new();
    for (product, lots) in &stock {
        let Some(info) = own::info(&index, member, product)? else { continue };
        let mut add = |kind, lot: Option<&Lot>, other| {
            tasks.push(StockTask::new(kind, other).about(product, &info, lot));
        };
        for lot in lots {
            for restriction in Usability::new(node, index, member).restrictions(product, lot)? {
                let Restriction::SimilarLot(similar) = restriction else { continue };
                add(TaskKind::SimilarLot, Some(lot), Some(similar));
            }
        }
        for (letter, lot) in possible_letters(Matcher::new(index, member), product, lots)? {
            if !recalled_as.contains_key(product) {
                add(TaskKind::PossibleRecall, Some(lot), Some(letter));
            }
        }
        let is_recorded = own::product_recorder(&index, product)?.is_some();
        let is_own = !is_recorded && index.product(product)?.is_some_and(|(_, leaf)| leaf.issuer == member);
        if let Some(other) = recalled_as.get(product) {
            add(TaskKind::Duplicate, None, Some(product_text(other)));
        } else if (is_recorded || is_own)
            && let Some(other) = links::lookalike(&index, member, (product, &info), lots.first())?
            && has_had(&index, member, &other, None)?
            && pairs.insert(BTreeSet::from([product.clone(), other.clone()]))
        {
            add(TaskKind::Duplicate, None, Some(product_text(&other)));
        }
        if is_own && importer.names_another_maker(&info.holder) {
            add(TaskKind::OwnedByMistake, None, Some(info.holder.clone()));
        }
        if unsized_packs.contains(product) && (is_recorded || is_own) {
            add(TaskKind::UnknownPackSize, None, None);
        }
    }
    let overdue = |number| StockTask::new(TaskKind::OverdueOrder, Some(number));
    tasks.extend(orders::overdue(node, member)?.into_iter().map(overdue));
    tasks.extend(unidentified_medicines(node, index, member)?);
    tasks.extend(prescription_check(node, &index, member)?);
    tasks.extend(uncertain_stock(&book, member)?);
    tasks.extend(order_differences(node, &index, member)?);
    tasks.sort_by_key(|task| {
        (!matches!(task.kind, TaskKind::PossibleRecall | TaskKind::UnidentifiedMedicine), task.kind)
    });
    Ok(StockTasks { tasks })
}

impl StockTask {
    const fn new(kind: TaskKind, other: Option<String>) -> Self {
        Self { kind, product: None, names: None, lot: None, other, unidentified_name: None }
    }

    fn about(self, product: &ProductCode, info: &ProductInfo, lot: Option<&Lot>) -> Self {
        let lot = lot.map(|lot| lot.as_str().to_owned());
        Self { product: Some(product_text(product)), names: Some(BilingualNames::from(info)), lot, ..self }
    }
}

/// Lists the counted goods that the parties of an order have booked differently.
fn order_differences(node: &Node, index: &LedgerIndex<'_>, member: MemberId) -> Result<Vec<StockTask>, Problem> {
    let shipped = shipments::underway(node, member, false)?;
    let mut tasks = receipts_without_order(node, index, member, &shipped.batches)?;
    let disputed = shipped.disputes.iter().map(|it| {
        let lot = if it.buyer == member.0 { &it.received_lot } else { &it.shipped_lot };
        (TaskKind::BatchDisputed, &it.number, &it.product, Some(lot))
    });
    let twice = shipped.batches.iter().filter(|it| it.counted_twice > 0);
    let twice = twice.map(|it| (TaskKind::CountedTwice, &it.number, &it.product, Some(&it.lot)));
    let unshipped = shipped.unshipped.iter().map(|it| (TaskKind::UnshippedReceipt, &it.number, &it.product, None));
    for (kind, order, product, lot) in disputed.chain(twice).chain(unshipped) {
        let product = names::product(product)?;
        let task = StockTask::new(kind, Some(order.clone()));
        tasks.push(match own::info(index, member, &product)? {
            Some(info) => task.about(&product, &info, lot.map(|it| names::lot(it)).transpose()?.as_ref()),
            None => task,
        });
    }
    Ok(tasks)
}

/// Lists the counted shipments that staff may have received before their figures arrived.
fn receipts_without_order(
    node: &Node,
    index: &LedgerIndex<'_>,
    member: MemberId,
    underway: &[ShippedBatch],
) -> Result<Vec<StockTask>, Problem> {
    let mut tasks = Vec::new();
    for shipped in underway.iter().filter(|it| it.buyer == member.0 && it.in_transit > 0) {
        let ordered = Purchase::find(node, member, &shipped.order)?.day();
        let lot = names::lot(&shipped.lot)?;
        for product in links::products(index, member, &names::product(&shipped.product)?)? {
            let mut receipts = receipts::of_batch(index.view(), &(member, product.clone(), lot.clone()))?.into_iter();
            if receipts.any(|it| it.order.is_none() && day_of(UnixMillis(it.time_ms)) >= ordered)
                && let Some(info) = own::info(index, member, &product)?
            {
                let task = StockTask::new(TaskKind::ReceiptWithoutOrder, Some(shipped.number.clone()));
                tasks.push(task.about(&product, &info, Some(&lot)));
            }
        }
    }
    Ok(tasks)
}

/// Lists the batches to count again, those whose pack size has been corrected, and the boxes of a wrong link.
fn uncertain_stock(book: &StockBook, member: MemberId) -> Result<Vec<StockTask>, Problem> {
    let index = book.index();
    let wards = wards::list(index.view(), member)?;
    let mut found = BTreeSet::new();
    let ward_name = |site| wards.iter().find(|ward| Some(ward.site) == site).map(|ward| ward.name.clone());
    for key in UNCERTAIN_PACKS.under(book.rows(), &member).keys() {
        let (_, pack) = key?;
        let booked = book.pack(&pack)?.filter(|it| it.is_on_hand());
        found.extend(booked.map(|it| (TaskKind::Recount, pack.product, it.lot, ward_name(it.location.ward()))));
    }
    for key in RECOUNTS.all(book.rows()).keys() {
        let ((owner, product, lot), site) = key?;
        found.extend((owner == member).then_some((TaskKind::Recount, product, lot, ward_name(Some(site.0)))));
    }
    for (key, _) in book.totals()?.into_iter().filter(|(key, _)| !key.is_serialised) {
        let sizes = book.contents(&key)?.per_pack.zip(own::contents(&index, member, &key.product)?.per_pack);
        let booked = sizes.filter(|(booked, stated)| booked != stated).map(|(booked, _)| booked.to_string());
        found.extend(booked.is_some().then_some((TaskKind::PackSizeDiffers, key.product, key.lot, booked)));
    }
    for (product, lot) in BTreeSet::from_iter(book.totals()?.into_iter().map(|(key, _)| (key.product, key.lot))) {
        let size = recorded_size::wrong_size(book, member, (&product, &lot))?;
        found.extend(size.map(|size| (TaskKind::PackSizeDiffers, product, lot, Some(size.to_string()))));
    }
    for (product, other) in links::separated(&index, member)? {
        let mut lots = index.lot_numbers_of(&product)?;
        let others = index.lot_numbers_of(&other)?;
        lots.retain(|lot| others.iter().any(|it| it.is_same(lot)));
        for lot in lots {
            for pack in scanned::of_batch(&index, &product, &lot)? {
                if batch_correction::is_from_other_medicine(&index, member, &pack)? {
                    found.insert((
                        TaskKind::WrongLink,
                        other.clone(),
                        lot.clone(),
                        Some(medproof_lists::printed_code(&pack)),
                    ));
                }
            }
        }
    }
    let task = |(kind, product, lot, other)| {
        let info = own::info(&index, member, &product)?.unwrap_or_default();
        Ok(StockTask::new(kind, other).about(&product, &info, Some(&lot)))
    };
    found.into_iter().map(task).collect()
}

/// Lists what the prescription check waits for, if it is on.
fn prescription_check(node: &Node, index: &LedgerIndex<'_>, member: MemberId) -> Result<Vec<StockTask>, Problem> {
    let settings = settings::read(index.view(), member)?;
    if !settings.checks_prescriptions {
        return Ok(Vec::new());
    }
    let mappings = equivalence::unconfirmed_mappings(node, index, member)?.into_iter();
    let mut tasks: Vec<_> = mappings.map(|code| StockTask::new(TaskKind::UnconfirmedMapping, Some(code))).collect();
    for [product, other] in equivalence::unconfirmed_links(index, member)? {
        let info = own::info(index, member, &product)?.unwrap_or_default();
        tasks.push(StockTask::new(TaskKind::UnconfirmedLink, Some(product_text(&other))).about(&product, &info, None));
    }
    tasks.extend((!settings.is_validity_chosen).then(|| StockTask::new(TaskKind::PrescriptionValidity, None)));
    Ok(tasks)
}

/// Lists one task for each name to identify, however many letters and products wait for it. It outlasts the stock.
fn unidentified_medicines(node: &Node, index: LedgerIndex<'_>, member: MemberId) -> Result<Vec<StockTask>, Problem> {
    let matcher = Matcher::new(index, member);
    let mut tasks = BTreeMap::new();
    for product in unidentified::products(index.view(), member)? {
        let info = own::info(&index, member, &product)?.unwrap_or_default();
        let letters = unidentified::letters_of(index, member, &product).collect::<Result<Vec<_>, _>>()?;
        for lot in index.lot_numbers_of(&product)? {
            let goods = matcher.goods(&product, Some(&lot))?;
            let questions = unidentified::questions(index, member, &goods, &letters)?;
            // A blocked batch has its own task first.
            if questions.is_empty()
                || Usability::new(node, index, member)
                    .restrictions_of(&goods)?
                    .iter()
                    .any(|it| it.is_question() || it.is_recall())
                || !has_had(&index, member, &product, Some(&lot))?
            {
                continue;
            }
            for (letter, question) in questions {
                let recalled = foreign::parse_id(&letter).map(|(product, _)| product_text(&product));
                let own = StockTask::new(TaskKind::UnidentifiedMedicine, recalled.is_none().then_some(letter));
                let task = match question {
                    Question::GenericName(name) => StockTask { unidentified_name: Some(name), ..own },
                    Question::Decision if recalled.is_some() => StockTask::new(TaskKind::Duplicate, recalled),
                    Question::Decision => own,
                };
                let subject = task.unidentified_name.clone().ok_or_else(|| (product.clone(), task.other.clone()));
                tasks.entry(subject).or_insert_with(|| task.about(&product, &info, Some(&lot)));
            }
        }
    }
    Ok(tasks.into_values().collect())
}

/// Returns the letters that may be about a product, each with a batch that it would cover.
fn possible_letters<'a>(
    matcher: Matcher<'_>,
    product: &ProductCode,
    lots: &'a BTreeSet<Lot>,
) -> Result<BTreeMap<String, &'a Lot>, Problem> {
    let mut letters = BTreeMap::new();
    for lot in lots {
        let hits = matcher.hits(&matcher.goods(product, Some(lot))?.units(None))?;
        letters.extend(hits.into_iter().filter(|hit| !hit.is_named).map(|hit| (hit.letter, lot)));
    }
    Ok(letters)
}

/// Lists the batches that the member has or had of the medicines with a restriction, if a question about them is open.
fn similar_to_restricted(node: &Node, rows: &Projected, member: MemberId) -> Result<Vec<(ProductCode, Lot)>, Problem> {
    let index = rows.index();
    let mut products = BTreeSet::new();
    for (product, _) in lookalikes::restricted_batches(rows, member)? {
        if !products.contains(&product) {
            products.extend(links::products(&index, member, &product)?);
        }
    }
    let mut batches = Vec::new();
    for code in products {
        if !has_had(&index, member, &code, None)? {
            continue;
        }
        for lot in index.lot_numbers_of(&code)? {
            let is_open =
                Usability::new(node, index, member).restrictions(&code, &lot)?.iter().any(Restriction::is_question);
            batches.extend((is_open && has_had(&index, member, &code, Some(&lot))?).then(|| (code.clone(), lot)));
        }
    }
    Ok(batches)
}
