//! Keeps the device's memory of recalls in step with the proofs that it verifies.

use super::entry::Entry;
use crate::{
    answer::{Facts, assess::item_id, facts::Proved, reasons},
    hash::sha256,
    plain::{Client, Inquiry, Reading},
    recalls::{KnownRecall, RecallOrder},
    text::to_fragment,
    verdict::codes,
};
use alloc::{string::String, vec::Vec};

/// The verdicts for a product (`None`) and some of its lots.
pub(super) type LotVerdicts = Vec<(Option<String>, Proved)>;

/// Returns the remembered recalls that cover an item or, if its batch is uncertain, might cover it.
pub(super) fn recalls_for<'a>(client: &'a Client, entry: &'a Entry) -> impl Iterator<Item = &'a KnownRecall> {
    let pack = entry.reading.as_ref().map(pack_key);
    client.recalls().iter().filter(move |recall| {
        let may_cover_lot = || match (&recall.lot, entry.lot()) {
            // The register's own spelling is exact. A current verdict applies its rules for letter case.
            (Some(recalled), Some(lot)) if entry.is_current() && entry.facts.ledger_lot().is_some() => recalled == lot,
            (Some(recalled), Some(lot)) => {
                crate::coverage::is_same_lot(recalled, lot) || entry.facts.may_name_lot(recalled)
            }
            _ => true,
        };
        (entry.products().contains(&recall.product) && may_cover_lot()) || pack.as_ref() == Some(&recall.product)
    })
}

/// Adds the recalls of stored facts, in case the memory was lost.
pub(super) fn restore(client: &mut Client, facts: &Facts) {
    facts.recalls.iter().for_each(|recall| client.recalls_mut().add(recall.clone()));
}

/// Learns from an item's verdict.
pub(super) fn from_verdict(client: &mut Client, reading: &Reading, proved: &Proved) {
    // A code can list unrelated products. The state of one must not be remembered for another.
    let is_one_pack = reading.serial.is_some() && proved.is_registered;
    let is_consistent = is_one_pack && !proved.has(codes::CODES_DIFFER) && !proved.has(codes::MAIN_CODE_UNKNOWN);
    if let Some(product) = reading.products.first().filter(|_| reading.products.len() == 1 || is_consistent) {
        record(client, product, proved);
    }
    if is_consistent {
        update(client, &pack_key(reading), None, &[reasons::PACK_RECALL], proved);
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
    lots
}

/// Adds the order of a finished `Inquiry::recalled` to its recall.
pub(super) fn from_notice(client: &mut Client, product: &str, lot: Option<&str>, inquiry: &Inquiry) {
    let (Some(order), Some(recall)) = (inquiry.finding().recalled, client.recalls_mut().get_mut(product, lot)) else {
        return;
    };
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
    update(client, product, None, &["state.recalled-product", "state.withdrawn-product"], proved);
    // Only a lot's own leaf can show a lifting, so only a lot with a leaf is remembered.
    if let Some(lot) = &proved.lot {
        update(
            client,
            product,
            Some(lot),
            &["state.recalled-lot", "state.withdrawn-lot", codes::RECALL_REPORTED],
            proved,
        );
    }
}

/// Remembers the first of `states` that a signed proof shows. If it shows none, an older recall has been lifted.
fn update(client: &mut Client, key: &str, lot: Option<&str>, states: &[&str], proved: &Proved) {
    let Some(time_ms) = proved.time_ms else { return };
    if let Some(code) = states.iter().find(|code| proved.has(code)) {
        let reason = proved.reasons().iter().find_map(|code| reasons::recall_cause(code));
        let signers = client.signers();
        client.recalls_mut().add(KnownRecall {
            product: key.into(),
            lot: lot.map(String::from),
            code: String::from(*code),
            reason: reason.filter(|_| !code.ends_with("-product")).unwrap_or_default(),
            expiry_day: proved.expiry_day.filter(|_| lot.is_some()),
            time_ms,
            signers,
            order: None,
        });
    } else if ![codes::NEWER_LEAF, codes::TYPED, codes::UNKNOWN_PRODUCT].iter().any(|code| proved.has(code)) {
        client.forget_absent(key, lot, time_ms);
    }
}
