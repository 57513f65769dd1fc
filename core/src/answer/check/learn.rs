//! Keeps the device's memory of recalls in step with the proofs that it verifies.

use super::entry::Entry;
use crate::{
    answer::{Facts, assess::item_id, facts::Proved, reasons},
    coverage::{Coverage, ItemLabel},
    hash::sha256,
    identity::Serial,
    leaf::SafetyStatus,
    plain::{Client, Inquiry, Reading},
    recalls::{KnownRecall, Measure, RecallKey, RecallOrder},
    text::to_fragment,
    verdict::{ListedLots, codes},
};
use alloc::{string::String, vec::Vec};

/// The verdicts for a product (`None`) and some of its lots.
pub(super) type LotVerdicts = Vec<(Option<String>, Proved)>;

/// Returns the remembered recalls that cover an item or, if its batch is uncertain, might cover it.
pub(super) fn recalls_for<'a>(client: &'a Client, entry: &'a Entry) -> impl Iterator<Item = &'a KnownRecall> {
    let pack = entry.reading.as_ref().map(pack_key);
    client.recalls().iter().filter(move |recall| {
        let may_cover_lot = || recall.lot.as_ref().is_none_or(|recalled| entry.may_be_of(recalled));
        (entry.products().contains(&recall.product) && may_cover_lot()) || pack.as_ref() == Some(&recall.product)
    })
}

/// Adds the recalls of stored facts, in case the memory was lost.
pub(super) fn restore(client: &mut Client, facts: &Facts) {
    facts.recalls.iter().for_each(|recall| client.recalls_mut().add(recall.clone()));
}

/// Learns from an item's verdict.
pub(super) fn from_verdict(client: &mut Client, reading: &Reading, proved: &Proved, listed: &ListedLots) {
    // A code can list unrelated products. The state of one must not be remembered for another.
    let is_one_pack = reading.serial.is_some() && proved.is_registered;
    let is_consistent = is_one_pack && !proved.has(codes::CODES_DIFFER) && !proved.has(codes::MAIN_CODE_UNKNOWN);
    if let Some(product) = reading.products.first().filter(|_| reading.products.len() == 1 || is_consistent) {
        record(client, product, proved);
        record_listed(client, product, listed, proved);
    }
    if is_consistent {
        let key = RecallKey { product: &pack_key(reading), lot: None, measure: Measure::Order };
        update(client, key, &[reasons::PACK_RECALL], proved);
    }
}

/// Forgets the reports and marks that a recovery may have lost, once the safety list shows their withdrawal.
pub(super) fn from_list(client: &mut Client, entry: &Entry) {
    let Some(reading) = &entry.reading else { return };
    let is_notice = |it: &&KnownRecall| [codes::RECALL_REPORTED, reasons::PACK_RECALL].contains(&&*it.code);
    for recall in Vec::from_iter(recalls_for(client, entry).filter(is_notice).cloned()) {
        let mut label = ItemLabel::of_lot(recall.lot.as_deref().or(entry.lot()).unwrap_or_default());
        label.serial = reading.serial.as_deref().filter(|_| recall.lot.is_none()).and_then(|it| Serial::new(it).ok());
        let notices = reading.product_codes().flat_map(|code| client.notices().notices(&client.paths(), &code));
        let reports: Vec<_> = notices
            .filter(|it| {
                it.entry.key.is_report() && !it.entry.is_precaution() && it.coverage(&label) == Coverage::Covered
            })
            .map(|it| it.entry)
            .collect();
        // A mark outlasts the dismissal of its report.
        let has_ended =
            |status| status != SafetyStatus::Active && (status != SafetyStatus::Dismissed || recall.lot.is_some());
        if let Some(time_ms) = reports.iter().map(|it| it.changed.0).max()
            && reports.iter().all(|it| has_ended(it.status))
        {
            client.recalls_mut().remove_older(recall.key(), time_ms);
        }
    }
}

/// Returns the key under which the recall of one pack is remembered. It does not spell out the serial.
fn pack_key(reading: &Reading) -> String {
    to_fragment(&sha256(item_id(reading).as_bytes()).0)
}

/// Learns from a finished `Inquiry::lots`, and returns its verdicts.
pub(super) fn from_lots(client: &mut Client, product: &str, inquiry: &Inquiry, now_ms: u64) -> LotVerdicts {
    let mut lots = Vec::new();
    for (lot, verdict) in inquiry.lot_verdicts() {
        if let Some(proved) = Proved::new(core::slice::from_ref(verdict), true, now_ms) {
            record(client, product, &proved);
            lots.push((lot.clone(), proved));
        }
    }
    lots.first().into_iter().for_each(|(_, proved)| record_listed(client, product, &inquiry.listed_lots(0), proved));
    lots
}

/// Adds the order of a finished `Inquiry::recalled` to its recall.
pub(super) fn from_notice(client: &mut Client, product: &str, lot: Option<&str>, inquiry: &Inquiry) {
    let key = RecallKey { product, lot, measure: Measure::Order };
    let (Some(order), Some(recall)) = (inquiry.finding().recalled, client.recalls_mut().get_mut(key)) else { return };
    let (name_en, name_zh) = order.sender.map(|sender| (sender.name_en, sender.name_zh)).unwrap_or_default();
    recall.reason = order.reason;
    recall.order = Some(RecallOrder {
        kind: order.kind,
        day: order.day,
        role: order.role,
        severity: order.severity,
        name_en,
        name_zh,
    });
}

fn record(client: &mut Client, product: &str, proved: &Proved) {
    let key = RecallKey { product, lot: None, measure: Measure::Order };
    update(client, key, &["state.recalled-product", "state.withdrawn-product"], proved);
    // Only a lot's own leaf can show a lifting, so only a lot with a leaf is remembered.
    let Some((lot, time_ms)) = proved.lot.as_deref().zip(proved.time_ms) else { return };
    let is_ordered = Measure::Order.lot_codes().iter().any(|code| proved.has(code));
    for measure in [Measure::Order, Measure::Block, Measure::Report] {
        let key = RecallKey { product, lot: Some(lot), measure };
        if is_ordered && measure != Measure::Order {
            client.recalls_mut().remove_older(key, time_ms.saturating_add(1));
        } else {
            update(client, key, measure.lot_codes(), proved);
        }
    }
}

/// Remembers the lots that the leaf of a recorded product lists. The list drops entries, so it never shows a lifting.
fn record_listed(client: &mut Client, product: &str, listed: &ListedLots, proved: &Proved) {
    let Some(time_ms) = proved.time_ms else { return };
    for (code, lot) in &listed.lots {
        let recall = new_recall(client, (product, Some(lot.as_str())), code, time_ms);
        client.recalls_mut().add(recall);
    }
}

/// Remembers the first of `states` that a signed proof shows. If it shows none, an older recall has been lifted.
fn update(client: &mut Client, key: RecallKey<'_>, states: &[&str], proved: &Proved) {
    let Some(time_ms) = proved.time_ms else { return };
    if let Some(code) = states.iter().find(|code| proved.has(code)) {
        let reason = proved.reasons().iter().find_map(|code| reasons::recall_cause(code));
        let recall = KnownRecall {
            reason: reason.filter(|_| !code.ends_with("-product")).unwrap_or_default(),
            expiry_day: proved.expiry_day.filter(|_| key.lot.is_some()),
            ..new_recall(client, (key.product, key.lot), code, time_ms)
        };
        client.recalls_mut().add(recall);
    } else if ![codes::NEWER_LEAF, codes::TYPED, codes::UNKNOWN_PRODUCT].iter().any(|code| proved.has(code)) {
        client.forget_absent(key, time_ms);
    }
}

fn new_recall(client: &Client, (product, lot): (&str, Option<&str>), code: &str, time_ms: u64) -> KnownRecall {
    KnownRecall {
        product: product.into(),
        lot: lot.map(String::from),
        code: code.into(),
        time_ms,
        signers: client.signers(),
        ..KnownRecall::default()
    }
}
